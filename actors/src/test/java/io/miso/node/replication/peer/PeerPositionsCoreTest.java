package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.EPOCH;
import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static io.miso.node.replication.peer.TestPeer.deleted;
import static io.miso.node.replication.peer.TestPeer.frameOf;
import static io.miso.node.replication.peer.TestPeer.key;
import static io.miso.node.replication.peer.TestPeer.names;
import static io.miso.node.replication.peer.TestPeer.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.grpc.replication.v1.PositionReport;
import io.miso.grpc.replication.v1.Source;
import io.miso.node.TestNodes;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.sync.SyncOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the reports of two nodes start scans and advance positions. */
final class PeerPositionsCoreTest {
  private static final long PEER_EPOCH = 1;
  private static final int RESEND_SECONDS = 15;

  private final TestPeer node = new TestPeer("replication.batch-bytes = 4 KiB");

  @Test
  void scan_waitsForThePeersReport() {
    node.fill(0, 3);
    node.attach();
    node.row(1, true);
    node.passSeconds(60);
    assertThat(node.batches()).isEmpty();
    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);

    node.take(node.report(TOKEN));

    assertThat(node.received()).containsExactlyInAnyOrder("n0", "n1", "n2");
  }

  @Test
  void reportThatPrecedesThePeersRow_takesEffectWithIt() {
    node.fill(0, 1);
    node.attach();
    node.take(node.report(TOKEN));
    node.passSeconds(2);
    assertThat(node.batches()).isEmpty();

    node.row(1, true);

    assertThat(node.received()).containsExactly("n0");
  }

  @Test
  void scan_sendsOnlyWhatIsAboveTheReportedPosition() {
    node.fill(0, 5);
    node.replicas.put(key(0), deleted());

    resume(TOKEN, position(EPOCH, 3));

    assertThat(node.received()).containsExactlyInAnyOrder("n0", "n3", "n4");
  }

  @Test
  void peerThatHasEverything_getsNothing() {
    node.fill(0, 5);

    resume(TOKEN, position(EPOCH, 5));

    assertThat(node.granted()).isEqualTo(5);
    assertThat(node.batches()).isEmpty();
  }

  @Test
  void scan_grantsThePositionOnlyAfterItsLastAcknowledgement() {
    node.fill(0, 300);
    node.connect();
    Batch first = Objects.requireNonNull(node.nextBatch());
    assertThat(node.received()).hasSize(300 - Batches.updates(first).size());
    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);

    node.take(Frames.acknowledgement(first.getSequence(), true));

    assertThat(node.granted()).isEqualTo(300);
    assertThat(node.lastReport().getForToken()).isEqualTo(TOKEN);
    assertThat(node.lastReport().getDelivered().getEpoch()).isEqualTo(EPOCH);
  }

  @Test
  void logEntry_advancesThePositionOnlyOnceItIsAcknowledged() {
    node.connect();
    node.write(0, 2);
    assertThat(node.granted()).isZero();

    node.acknowledgeAll();

    assertThat(node.granted()).isEqualTo(2);
    assertThat(node.lastReport().getDelivered().getSent()).isOne();
  }

  @Test
  void sameTokenOnANewStream_startsNoScan() {
    catchUp();
    node.peer.detached(node.nowMs);

    node.connect();

    assertThat(node.granted()).isEqualTo(3);
    assertThat(node.batches()).isEmpty();
  }

  @Test
  void newToken_restartsFromTheReportedPosition() {
    catchUp();

    node.take(node.report(TOKEN + 1).setReceived(position(EPOCH, 1)));

    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);
    assertThat(node.received()).containsExactlyInAnyOrder("n1", "n2");
    assertThat(node.granted()).isEqualTo(3);
    assertThat(node.lastReport().getForToken()).isEqualTo(TOKEN + 1);
  }

  @Test
  void scanForAnOldToken_grantsNothingForTheNewOne() {
    node.fill(0, 3);
    resume(TOKEN, position(EPOCH, 2));
    node.take(node.report(TOKEN + 1));

    assertThat(names(node.acknowledge(1))).containsExactly("n2");

    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);
    assertThat(node.received()).containsExactlyInAnyOrder("n0", "n1", "n2");
  }

  @Test
  void restartedPeer_getsAScan_evenIfItsTokenIsTheSame() {
    catchUp();
    node.identity = peer(2);

    resume(TOKEN, position(EPOCH, 2));

    assertThat(node.received()).containsExactly("n2");
  }

  @Test
  void positionOfAnUnknownEpoch_isNotTrusted() {
    node.fill(0, 3);

    resume(TOKEN, position(EPOCH - 1, 3));

    assertThat(node.peer.tombstones("f")).isEqualTo(ChangeNumbers.NONE);
    assertThat(node.received()).containsExactlyInAnyOrder("n0", "n1", "n2");
  }

  @Test
  void peerThatOnlyHoldsTheFunction_getsTombstones_andNothingElse() {
    node.fill(0, 3);
    node.replicas.put(key(0), deleted());
    node.attach();
    node.row(1, false);
    node.passSeconds(1);
    assertThat(node.peer.tombstones("f")).isEqualTo(ChangeNumbers.NONE);

    assertThat(node.received()).containsExactly("n0");
    assertThat(node.peer.tombstones("f")).isEqualTo(4);

    node.delete(1);
    node.passSeconds(10);
    assertThat(node.received()).containsExactly("n1");
    assertThat(node.peer.tombstones("f")).isEqualTo(5);
  }

  @Test
  void tombstoneThatThePeerCouldNotSave_isNotConfirmed() {
    catchUp();
    node.delete(0);

    node.take(
        Frames.acknowledgement(Objects.requireNonNull(node.nextBatch()).getSequence(), false));
    node.passSeconds(2);

    assertThat(node.peer.tombstones("f")).isEqualTo(3);
  }

  @Test
  void refusedEarlyRangeOfAScanForTombstones_preventsTheirConfirmation() {
    IntStream.range(0, 3_000).forEach(i -> node.replicas.put(key(i), deleted()));
    node.attach();
    node.row(1, false);
    node.passSeconds(1);
    Batch first = Objects.requireNonNull(node.nextBatch());
    CrdtKey refused = Batches.key(Batches.updates(first).get(0));
    assertThat(node.peer.status(node.nowMs).getBulkTransfersList())
        .as("the scan has more to read")
        .isNotEmpty();

    node.take(Frames.refusal(
        first.getSequence(),
        true,
        BatchRefusal.newBuilder().addLacking(KeyHash.of(refused)).build()));

    assertThat(node.received()).hasSize(3_000 - Batches.updates(first).size());
    node.passSeconds(2);
    assertThat(node.peer.tombstones("f")).isEqualTo(ChangeNumbers.NONE);
    node.passSeconds(10);
    assertThat(node.received()).contains(refused.name());
    assertThat(node.peer.tombstones("f")).isEqualTo(3_000);
  }

  @Test
  void waitForTombstones_sendsThem_evenIfThePeerHasNotAnnouncedTheFunction() {
    node.fill(0, 3);
    node.replicas.put(key(0), deleted());
    node.attach();
    node.take(KnownRows.frame(TestNodes.id(2), 1, "g", true));
    node.passSeconds(2);
    assertThat(node.received()).isEmpty();
    List<SyncOutcome> saved = new ArrayList<>();

    node.peer.syncTombstones("f", saved::add, node.nowMs);

    assertThat(saved).isEmpty();
    assertThat(node.received()).containsExactly("n0");
    assertThat(saved).containsExactly(SyncOutcome.SAVED);
  }

  /** A range is reviewed in one way while it is recent, and in another later. */
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void resentRange_lacksTheOldValue_ofAKeyWhoseTombstoneIsEvicted(int ageSeconds) {
    node.fill(0, 3);
    node.connect();
    assertThat(names(Batches.updates(Objects.requireNonNull(node.nextBatch())))).contains("n1");
    node.delete(1);
    node.replicas.evict(key(1));
    node.passSeconds(ageSeconds);

    node.connect();

    List<CrdtUpdate> resent = node.acknowledgeAll();
    assertThat(names(resent)).containsOnly("n0", "n1", "n2");
    assertThat(resent)
        .filteredOn(update -> update.address().getName().equals("n1"))
        .extracting(CrdtUpdate::state)
        .containsOnly(Batches.update(key(1), deleted(), true).state());
  }

  @Test
  void grantedPosition_isStored_andReportedOnTheNextStream() {
    node.connect();

    node.take(grant(7, node.lastReport().getToken()));
    node.attach();

    assertThat(stored()).isEqualTo(new Position(PEER_EPOCH, 0, 7));
    assertThat(node.lastReport().getReceived())
        .isEqualTo(position(PEER_EPOCH, 7).build());
  }

  @Test
  void grantForAnOldToken_isIgnored() {
    node.connect();
    long old = node.lastReport().getToken();
    node.peer.ownRow(KnownRows.row(TestNodes.id(1), 2, "f", false), 0);
    node.take(grant(7, old));
    node.take(grant(7, 0));
    node.peer.ownRow(KnownRows.row(TestNodes.id(1), 3, "f", true), 0);

    node.take(grant(8, old));

    assertThat(stored()).isNull();
    node.take(grant(9, node.lastReport().getToken()));
    assertThat(stored()).isEqualTo(new Position(PEER_EPOCH, 0, 9));
  }

  @Test
  void discardedPositions_changeTheToken_andVoidGrantsInFlight() {
    node.connect();
    long old = node.lastReport().getToken();
    node.take(grant(7, old));

    node.positions.discard("f");
    node.take(grant(8, old));
    node.passSeconds(1);

    assertThat(stored()).isNull();
    assertThat(node.lastReport().getToken()).isNotIn(0L, old);
    assertThat(node.lastReport().hasReceived()).isFalse();
  }

  @Test
  void grant_isNeitherStoredNorConfirmed_whileTheDiskFails() {
    node.connect();
    PositionReport.Builder grant = grant(7, node.lastReport().getToken()).setWantsReply(true);
    node.isSaved = false;
    node.take(grant);
    node.passSeconds(RESEND_SECONDS + 1);
    assertThat(stored()).isNull();
    assertThat(node.lastReport().getSeen()).isLessThan(grant.getVersion());

    node.isSaved = true;
    node.take(grant);
    node.passSeconds(1);

    assertThat(stored()).isNotNull();
    assertThat(node.lastReport().getSeen()).isEqualTo(grant.getVersion());
  }

  @Test
  void lostReport_isRepeated_untilThePeerHasSeenIt() {
    catchUp();
    PositionReport lost = node.lastReport();
    int before = node.reports().size();

    node.passSeconds(RESEND_SECONDS);
    assertThat(node.reports()).hasSize(before + 1).last().isEqualTo(lost);
    assertThat(lost.getWantsReply()).isTrue();

    PositionReport.Builder reply = node.report(TOKEN).setSeen(lost.getVersion());
    node.take(reply);
    node.passSeconds(4 * RESEND_SECONDS);
    assertThat(node.reports()).as("one more, which confirms the reply").hasSize(before + 2);
    assertThat(node.lastReport())
        .isEqualTo(
            lost.toBuilder().setSeen(reply.getVersion()).setWantsReply(false).build());
  }

  /** Under load, the peer's next report of its own never confirms the latest version. */
  @Test
  void manyInheritedPositions_askForAReply_andAreNotRepeatedAfterIt() {
    catchUp();
    node.missesOthers = true;
    PositionReport.Builder grant =
        grant(7, node.lastReport().getToken()).setSeen(node.lastReport().getVersion());
    for (int other = 3; other < 13; other++) {
      grant.addInherited(position(1, 1).setNodeId(TestNodes.id(other).toBytes()));
    }
    node.take(grant);
    node.passSeconds(13);
    PositionReport withPositions = node.lastReport();
    assertThat(withPositions.getInheritedCount()).isEqualTo(10);
    assertThat(withPositions.getWantsReply()).isTrue();

    node.take(node.report(TOKEN).setSeen(withPositions.getVersion()));
    node.write(5, 6);
    node.acknowledgeAll();
    node.passSeconds(13);

    assertThat(node.lastReport().getVersion()).isGreaterThan(withPositions.getVersion());
    assertThat(node.lastReport().getInheritedCount()).isZero();
    assertThat(node.lastReport().getWantsReply()).isFalse();
  }

  /** The first reply may have been lost. */
  @Test
  void duplicatedReport_isAnsweredAgain_andStartsNoScan() {
    catchUp();
    PositionReport.Builder report =
        node.report(TOKEN).setSeen(node.lastReport().getVersion()).setWantsReply(true);
    int before = node.reports().size();

    for (int i = 1; i <= 2; i++) {
      node.take(report);
      node.passSeconds(1);
      assertThat(node.reports()).hasSize(before + i);
      assertThat(node.lastReport().getSeen()).isEqualTo(report.getVersion());
      assertThat(node.lastReport().getWantsReply()).isFalse();
    }
    assertThat(node.received()).isEmpty();
  }

  @Test
  void overtakenReport_isIgnored() {
    catchUp();
    long own = node.lastReport().getToken();
    PositionReport.Builder older = grant(7, own);
    node.take(grant(9, own).setToken(TOKEN + 1).setReceived(position(EPOCH, 3)));

    node.take(older);

    assertThat(node.granted()).isEqualTo(3);
    assertThat(node.lastReport().getForToken()).isEqualTo(TOKEN + 1);
    assertThat(node.received()).isEmpty();
    assertThat(stored()).isEqualTo(new Position(PEER_EPOCH, 0, 9));
  }

  @Test
  void overtakenReport_isIgnored_alsoWhileTheDiskFails() {
    catchUp();
    long own = node.lastReport().getToken();
    node.isSaved = false;
    PositionReport.Builder older = grant(7, own);
    node.take(grant(9, own).setToken(TOKEN + 1).setReceived(position(EPOCH, 3)));

    node.take(older);

    assertThat(node.received()).isEmpty();
    assertThat(node.granted()).isEqualTo(3);
    assertThat(node.lastReport().getForToken()).isEqualTo(TOKEN + 1);
  }

  @Test
  void reportOfAFunctionThatNeitherNodeLists_leavesNoTrace() {
    node.connect();

    node.take(grant(7, 1).setFunction("g").setWantsReply(true));
    node.passSeconds(1);

    assertThat(node.reports()).extracting(PositionReport::getFunction).containsOnly("f");
    assertThat(node.positions.all("g")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"asks", "others", "inherited"})
  void reportWithAnInvalidIdOrTooManyPositions_isMalformed_andHasNoEffect(String list) {
    node.connect();
    long own = node.lastReport().getToken();
    ByteString valid = TestNodes.id(3).toBytes();

    for (PositionReport.Builder report : List.of(
        with(grant(7, own), list, ByteString.copyFromUtf8("short"), 1),
        with(grant(7, own), list, valid, 301))) {
      assertThatThrownBy(() -> node.peer.take(frameOf(report), 0))
          .isInstanceOf(MalformedStateException.class);
    }

    assertThat(node.positions.all("f")).isEmpty();
    node.take(with(grant(7, own), list, valid, 300));
    assertThat(stored()).isNotNull();
  }

  @Test
  void batchOfOneFunction_namesItsPlaceInTheLog_butNotTheFunction() {
    node.connect();

    node.write(0, 1);

    assertThat(node.wire.frames(FrameCase.BATCH).get(0).getSourcesList())
        .containsExactly(Source.newBuilder().setSent(1).build());
  }

  @Test
  void batch_isUnhurried_unlessACallerWaitsOrItBelongsToAScan() {
    catchUp();
    assertThat(node.batches()).isNotEmpty().noneMatch(Batch::getUnhurried);

    var unused = node.write(5, 6);
    assertThat(Objects.requireNonNull(node.nextBatch()).getUnhurried()).isTrue();
    node.peer.awaitQueued(key -> true, acknowledged -> {}, node.nowMs);
    unused = node.write(6, 7);
    assertThat(Objects.requireNonNull(node.nextBatch()).getUnhurried()).isFalse();
  }

  @Test
  void audit_startsOnlyAfterManyRepairIntervals() {
    catchUp();

    node.passSeconds(2_600);
    assertThat(node.wire.frames(FrameCase.DIGESTS)).isEmpty();
    node.passSeconds(2_000);

    assertThat(node.wire.frames(FrameCase.DIGESTS))
        .filteredOn(frame -> frame.getDigests().getVerify().getFunctionsCount() > 0)
        .hasSize(1);
    assertThat(node.peer.status(node.nowMs).getRepairRounds()).isOne();
  }

  private static PeerIdentity peer(long incarnation) {
    PeerIdentity usual = TestNodes.peer(2);
    return new PeerIdentity(
        usual.id(), incarnation, usual.name(), usual.address(), usual.maxFrameBytes(), true);
  }

  private static PositionReport.Builder with(
      PositionReport.Builder report, String list, ByteString id, int count) {
    List<LogPosition> positions =
        Collections.nCopies(count, position(1, 1).setNodeId(id).build());
    return switch (list) {
      case "asks" -> report.addAllAsks(Collections.nCopies(count, id));
      case "others" -> report.addAllOthers(positions);
      default -> report.addAllInherited(positions);
    };
  }

  /** Brings the peer three counters. */
  private void catchUp() {
    node.fill(0, 3);
    node.connect();
    node.acknowledgeAll();
    assertThat(node.granted()).isEqualTo(3);
  }

  private void resume(long token, LogPosition.Builder received) {
    node.attach();
    node.row(1, true);
    node.take(node.report(token).setReceived(received));
  }

  private PositionReport.Builder grant(long covered, long forToken) {
    return node.report(TOKEN).setDelivered(position(PEER_EPOCH, covered)).setForToken(forToken);
  }

  private @Nullable Position stored() {
    return node.positions.get("f", new Positions.Origin(TestNodes.id(2), 0));
  }
}
