package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.OBJECT;
import static io.miso.node.replication.peer.TestPeer.deleted;
import static io.miso.node.replication.peer.TestPeer.key;
import static io.miso.node.replication.peer.TestPeer.nameRange;
import static io.miso.node.replication.peer.TestPeer.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.CatchUp;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.sync.SyncOutcome;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Log entries and long scans, as one peer receives them. */
final class LogReplicationCoreTest {
  private final TestPeer node =
      new TestPeer("replication { batch-bytes = 4 KiB, pending-bytes = 16 KiB }");
  private final Peer peer = node.peer;
  private final List<SyncOutcome> synced = new ArrayList<>();

  @Test
  void entry_goesOutAsTheSharedBytes_andLeavesNothingPerKey() {
    node.connect();
    LogEntry entry = node.write(0, 1);

    assertThat(node.batches().get(0).getEncoded(0)).isSameAs(entry.encoded());
    assertThat(peer.status(node.nowMs + 30).getOldestUnacknowledgedMs()).isEqualTo(30);
    assertThat(peer.load().states()).isZero();
    node.acknowledgeAll();
    assertThat(peer.load().unacknowledged()).isZero();
    assertThat(status().getLag().getCount()).isOne();
  }

  @Test
  void syncOfANewCrdt_waitsForItsEntry_andSendsNothingElse() {
    node.connect();
    node.write(0, 1);
    sync(Covered.only(key(0)));
    assertThat(synced).isEmpty();

    assertThat(node.received()).hasSize(1);
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void syncFails_onlyIfItsOwnRecordIsRefused() {
    node.connect();
    node.write(0, 2);
    sync(Covered.only(key(0)));
    sync(Covered.only(key(1)));

    node.refuse(1, 2);

    assertThat(synced).containsExactly(SyncOutcome.SAVED, SyncOutcome.INCOMPLETE);
  }

  @Test
  void peerThatWasOffline_getsTheEntriesItMissed_inOrder() {
    node.connect();
    node.write(0, 1);
    node.acknowledgeAll();
    node.write(1, 2);
    peer.detached(node.nowMs);
    node.write(2, 3);

    node.connect();

    assertThat(node.received()).containsExactly("n1", "n2");
  }

  @Test
  void oldDeltaOfADeletedCrdt_givesWayToItsTombstone() {
    goOffline();
    node.write(0, 2);
    node.replicas.put(key(0), deleted());
    node.nowMs = 60_000;

    node.connect();

    assertThat(node.acknowledgeAll())
        .extracting(update -> update.address().getName() + (update.isFull() ? " full" : ""))
        .containsExactlyInAnyOrder("n0 full", "n1");
  }

  @Test
  void oldDeltaOfACrdtWhoseTombstoneWasDropped_isNotSent() {
    goOffline();
    node.write(0, 2);
    node.replicas.remove(key(0));
    node.nowMs = 60_000;

    node.connect();

    assertThat(node.received()).containsExactly("n1");
  }

  @Test
  void deltas_doNotWaitForTheSyncOfALargeObject() {
    node.fill(1, 2_000);
    node.attach();
    node.row(1, true);
    sync(Covered.all(OBJECT));
    node.write(0, 1);

    assertThat(names(node.acknowledge(8))).contains("n0").hasSizeLessThan(1_000);
  }

  @Test
  void deltas_doNotWaitForALongScan() {
    node.fill(1, 2_000);
    node.connect();
    node.write(0, 1);

    assertThat(names(node.acknowledge(8))).contains("n0").hasSizeLessThan(1_000);
  }

  @Test
  void scan_pausesWhileThePeerIsFull_andDoesNotStartAgain() {
    node.fill(0, 1_000);
    node.connect();
    List<String> received = new ArrayList<>(names(node.acknowledge(10)));

    node.heartbeat(true);
    received.addAll(node.received());
    assertThat(received).hasSizeLessThan(1_000);
    node.heartbeat(false);
    received.addAll(node.received());

    assertThat(received).containsExactlyInAnyOrderElementsOf(nameRange(0, 1_000));
  }

  @Test
  void scan_resumesAfterABrokenStream() {
    node.fill(0, 2_000);
    node.connect();

    List<String> received = new ArrayList<>(names(node.acknowledge(10)));
    BulkTransfer progress = status().getBulkTransfers(0);
    assertThat(progress.getTotal()).isEqualTo(2_000);
    assertThat(progress.getDone())
        .as("only a few ranges are read ahead")
        .isBetween(1L, received.size() + 200L);
    peer.detached(node.nowMs);
    node.connect();
    received.addAll(node.received());

    assertThat(received).containsExactlyInAnyOrderElementsOf(nameRange(0, 2_000));
    assertThat(status().getBulkTransfersList()).isEmpty();
    assertThat(node.granted()).isEqualTo(2_000);
  }

  @Test
  void replacedQueue_sendsNeitherOldDeltasNorOldRanges_andLosesNothing() {
    node.fill(0, 2_000);
    node.connect();
    node.acknowledge(1);
    peer.detached(node.nowMs);
    node.write(2_000, 2_001);
    // Changes that a relay has delivered are not in this node's log.
    Crdt<?> current = TestPeer.counted(1_000_000);
    IntStream.rangeClosed(0, 2_000).forEach(i -> node.replicas.put(key(i), current));

    peer.replaceQueueByScans();
    node.connect();

    List<CrdtUpdate> received = node.acknowledgeAll();
    assertThat(names(received)).containsExactlyInAnyOrderElementsOf(nameRange(0, 2_001));
    assertThat(received)
        .extracting(CrdtUpdate::state)
        .containsOnly(received.get(2_000).state());
    assertThat(status().getUnacknowledged()).isZero();
    assertThat(status().getPositionsList()).isEmpty();
  }

  @Test
  void peerThatHoldsNothing_catchesUpAtTheEndOfItsScan_withoutAComparison() {
    node.fill(0, 2_000);
    RecordedStream wire = node.connect();
    CatchUp request = CatchUp.newBuilder().putFunctions("f", 1).build();
    node.take(PeerFrame.newBuilder().setCatchUpRequest(request).build());

    List<String> received = new ArrayList<>(names(node.acknowledge(10)));
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).isEmpty();
    received.addAll(node.received());

    assertThat(received.stream().distinct()).hasSize(2_000);
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).hasSize(1);
    assertThat(wire.frames(FrameCase.DIGESTS)).isEmpty();
  }

  @Test
  void overflow_dropsTheEntries_butNeitherSyncNorThePeerMissesTheirChanges() {
    node.connect();
    node.write(0, 1);
    node.acknowledgeAll();
    peer.detached(node.nowMs);
    node.write(0, 1);
    for (int i = 1; i < 1_000; i += 20) {
      node.write(i, i + 20);
      assertThat(peer.load().pendingBytes()).isLessThanOrEqualTo(16 * 1024);
    }
    assertThat(peer.load().unacknowledged()).isLessThan(500);

    node.connect();
    sync(Covered.only(key(0)));
    peer.drain(key -> true, () -> synced.add(SyncOutcome.SAVED), node.nowMs);
    assertThat(synced).isEmpty();

    assertThat(node.received().stream().distinct()).hasSize(1_001);
    assertThat(synced).containsExactly(SyncOutcome.SAVED, SyncOutcome.SAVED);
    assertThat(status().getOldestUnacknowledgedMs()).isZero();
  }

  @Test
  void overflow_leadsToAScanAboveThePosition_whichStaysUntilThatEnds() {
    node.connect();
    writeAcknowledged(0, 500);
    writeBurst(500, 1_500);
    List<String> received = new ArrayList<>(node.received());

    assertThat(node.granted()).isEqualTo(500);
    received.addAll(node.received());

    assertThat(Set.copyOf(received)).isEqualTo(Set.copyOf(nameRange(500, 1_500)));
    assertThat(node.granted()).isEqualTo(1_500);
    assertThat(status().getUnacknowledged()).isZero();
    assertThat(status().getPositionsList()).isEmpty();
  }

  @Test
  void syncAfterAnOverflow_waitsForTheScan_andAddsNothing() {
    node.connect();
    writeAcknowledged(0, 500);
    writeBurst(500, 1_500);
    node.acknowledgeAll();

    sync(Covered.localWrites(OBJECT));
    List<String> received = new ArrayList<>();
    while (synced.isEmpty()) {
      received.addAll(acknowledgeOne());
    }
    assertThat(received).containsExactlyInAnyOrderElementsOf(nameRange(500, 1_500));

    assertThat(node.received()).isEmpty();
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void syncOfADatabaseDuringAScan_sendsNoKeyTwice() {
    ObjectKey database = ObjectKey.database("f", 0);
    for (String name : nameRange(0, 1_500)) {
      node.replicas.put(new CrdtKey(database, name, CrdtType.PNCOUNTER), TestPeer.counted(1));
    }
    node.connect();
    List<String> received = new ArrayList<>(acknowledgeOne());

    sync(Covered.all(database));
    while (synced.isEmpty()) {
      received.addAll(acknowledgeOne());
    }

    assertThat(received).hasSize(1_500).doesNotHaveDuplicates();
    assertThat(node.received()).isEmpty();
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void syncOfADatabaseDuringAScan_doesNotWaitForTheUplinksNextRound() {
    Duration hour = Duration.ofHours(1);
    SiteLink uplink =
        new SiteLink(true, "cloud", Grant.ALL, new UplinkTerms(hour, hour, hour, 0, false));
    TestPeer shop = new TestPeer("", TestNodes.peer(2).across(uplink), Durability.NONE);
    ObjectKey database = ObjectKey.database("f", 0);
    shop.replicas.put(new CrdtKey(database, "sales", CrdtType.PNCOUNTER), TestPeer.counted(1));
    shop.connect();
    assertThat(shop.received()).containsExactly("sales");
    shop.take(shop.report(TestPeer.TOKEN + 1));
    assertThat(shop.received()).isEmpty();

    shop.peer.sync(Covered.all(database), synced::add, shop.nowMs);

    assertThat(shop.received()).containsExactly("sales");
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  private static TestPeer withUnsendableKeyIn(ObjectKey object) {
    PeerIdentity narrow = new PeerIdentity(
        TestNodes.id(2), 1, "narrow", TestNodes.peer(2).address(), 16 * 1024, true);
    TestPeer sender = new TestPeer("", narrow, Durability.NONE);
    sender.replicas.put(
        new CrdtKey(object, "large", CrdtType.OR_SET),
        ORSet.empty().add(new ReplicaId(9, 9, 1), Value.of("x".repeat(30_000))).state());
    sender.connect();
    return sender;
  }

  private void failToSend(TestPeer sender, int attempts) throws Exception {
    for (int attempt = 0; attempt < attempts; attempt++) {
      assertThat(sender.received()).isEmpty();
      sender.take(Frames.summaryAnswer(SummaryExchange.answer(
          sender.wire.frames(FrameCase.SUMMARY_REQUEST).get(attempt).getSummaryRequest(),
          Copies.in(node.replicas.table))));
      sender.passSeconds(1);
    }
  }

  @Test
  void waitingSyncs_endWhenTheScansBeginToFail() throws Exception {
    ObjectKey database = ObjectKey.database("f", 0);
    TestPeer sender = withUnsendableKeyIn(database);
    List<SyncOutcome> ofOtherDatabase = new ArrayList<>();
    sender.peer.sync(Covered.all(database), synced::add, sender.nowMs);
    sender.peer.sync(Covered.localWrites(database), synced::add, sender.nowMs);
    sender.peer.sync(Covered.all(ObjectKey.database("f", 1)), ofOtherDatabase::add, sender.nowMs);
    assertThat(ofOtherDatabase).isEmpty();

    failToSend(sender, 3);

    assertThat(synced).containsExactly(SyncOutcome.FAILED, SyncOutcome.FAILED);
    assertThat(ofOtherDatabase).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void syncOfADatabase_overtakesAScanThatKeepsFailing() throws Exception {
    TestPeer sender = withUnsendableKeyIn(TestPeer.OBJECT);
    failToSend(sender, 2);
    ObjectKey database = ObjectKey.database("f", 0);
    sender.replicas.put(new CrdtKey(database, "sales", CrdtType.PNCOUNTER), TestPeer.counted(1));

    sender.peer.sync(Covered.all(database), synced::add, sender.nowMs);

    assertThat(sender.received()).containsExactly("sales");
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void overflowDuringAScan_isRepairedByTheNext_whichAnEarlierWaitDoesNotNeed() {
    node.connect();
    writeBurst(0, 1_000);
    List<SyncOutcome> earlier = new ArrayList<>();
    peer.sync(Covered.localWrites(OBJECT), earlier::add, node.nowMs);
    List<String> received = new ArrayList<>();
    while (received.size() < 700) {
      received.addAll(acknowledgeOne());
    }
    writeBurst(1_000, 2_000);
    sync(Covered.localWrites(OBJECT));

    while (earlier.isEmpty()) {
      received.addAll(acknowledgeOne());
    }
    assertThat(received).containsAll(nameRange(0, 1_000));
    assertThat(synced).isEmpty();
    while (synced.isEmpty()) {
      received.addAll(acknowledgeOne());
    }

    assertThat(received).containsAll(nameRange(0, 2_000));
    assertThat(List.of(earlier, synced)).containsOnly(List.of(SyncOutcome.SAVED));
  }

  @Test
  void brokenStreamDuringAScan_failsTheWait_andLosesNothing() {
    node.connect();
    writeAcknowledged(0, 500);
    writeBurst(500, 1_500);
    sync(Covered.localWrites(OBJECT));
    List<String> received = new ArrayList<>(names(node.acknowledge(6)));

    peer.close();
    assertThat(synced).containsExactly(SyncOutcome.FAILED);
    node.connect();
    received.addAll(node.received());

    assertThat(Set.copyOf(received)).isEqualTo(Set.copyOf(nameRange(500, 1_500)));
  }

  @Test
  void refusalDuringAScan_failsTheWait() {
    node.connect();
    writeBurst(0, 1_000);
    sync(Covered.localWrites(OBJECT));
    node.acknowledge(6);

    node.refuse(0, 1_000);
    node.acknowledgeAll();

    assertThat(synced).containsExactly(SyncOutcome.INCOMPLETE);
  }

  @Test
  void refusalDuringAScan_endsADrain() {
    node.connect();
    writeBurst(0, 1_000);
    node.acknowledgeAll();
    peer.drain(key -> true, () -> synced.add(SyncOutcome.SAVED), node.nowMs);
    node.acknowledge(2);
    assertThat(synced).isEmpty();

    node.refuse(0, 1_000);
    node.acknowledgeAll();

    assertThat(synced).hasSize(1);
  }

  @Test
  void peerThatWasFullDuringItsScan_stillCatchesUp() {
    node.fill(0, 1_000);
    RecordedStream wire = node.connect();
    CatchUp request = CatchUp.newBuilder().putFunctions("f", 1).build();
    node.take(PeerFrame.newBuilder().setCatchUpRequest(request).build());
    node.refuse(0, 1_000);
    node.acknowledgeAll();
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).isEmpty();

    node.heartbeat(false);
    node.passSeconds(1);
    node.acknowledgeAll();

    assertThat(node.granted()).isEqualTo(1_000);
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).hasSize(1);
  }

  @Test
  void overflow_leavesTheDroppedChangesInTheStatus() {
    for (int i = 0; i < 1_000; i += 20) {
      node.write(i, i + 20);
    }

    assertThat(peer.load().unacknowledged()).isLessThan(500);
    assertThat(status().getUnacknowledged()).isEqualTo(1_000);
  }

  @Test
  void overflow_doesNotSendTheDeltaOfACrdtWhoseTombstoneWasDropped() {
    node.write(0, 2);
    node.replicas.remove(key(0));
    node.nowMs = 60_000;
    for (int i = 0; i < 200; i++) {
      node.write(1, 2);
    }

    node.connect();

    assertThat(node.received()).containsOnly("n1");
  }

  @Test
  void creationThatIsAcknowledgedAfterALaterChangeWasRefused_doesNotSatisfyASync() {
    node.connect();
    node.write(0, 1);
    node.write(0, 1);
    Batch creation = Objects.requireNonNull(node.nextBatch());
    node.refuse(0, 1);
    node.take(Frames.acknowledgement(creation.getSequence(), true));

    sync(Covered.only(key(0)));

    assertThat(synced).doesNotContain(SyncOutcome.SAVED);
  }

  @Test
  void pacing_countsTheReceiversOfTheFunction() {
    node.receivers = 7;
    node.connect();
    node.write(0, 1);
    node.write(1, 2);

    assertThat(node.batches()).hasSize(1);
    assertThat(node.wakes).containsExactly(7L);
  }

  private void goOffline() {
    node.connect();
    peer.detached(node.nowMs);
  }

  private void sync(Covered covered) {
    peer.sync(covered, synced::add, node.nowMs);
  }

  private PeerStatus status() {
    return peer.status(node.nowMs);
  }

  private List<String> acknowledgeOne() {
    assertThat(node.nowMs).as("the wait ends").isLessThan(10_000);
    return names(node.acknowledge(1));
  }

  private void writeAcknowledged(int from, int to) {
    for (int i = from; i < to; i += 20) {
      node.write(i, i + 20);
      node.acknowledgeAll();
    }
    assertThat(node.granted()).isEqualTo(node.replicas.lastNumber());
  }

  /** Writes more than the queue holds. */
  private void writeBurst(int from, int to) {
    for (int i = from; i < to; i += 20) {
      node.write(i, i + 20);
    }
    assertThat(status().getPositions(0).getScans()).isTrue();
  }
}
