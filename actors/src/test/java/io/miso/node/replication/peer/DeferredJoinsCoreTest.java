package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.OBJECT;
import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static io.miso.node.replication.peer.TestPeer.counted;
import static io.miso.node.replication.peer.TestPeer.deleted;
import static io.miso.node.replication.peer.TestPeer.key;
import static io.miso.node.replication.peer.TestPeer.nameRange;
import static io.miso.node.replication.peer.TestPeer.position;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.sync.SyncOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when joined changes of a third node are forwarded to a peer. */
final class DeferredJoinsCoreTest {
  private static final Position SOURCE = new Position(4, 20, 30);

  /** Three repair intervals. */
  private static final int DELAY_SECONDS = 30;

  private final TestPeer node = new TestPeer(
      "replication { repair-interval = 10 s, batch-bytes = 4 KiB, pending-bytes = 16 KiB }");
  private final List<SyncOutcome> synced = new ArrayList<>();

  @BeforeEach
  void connect() {
    node.connect();
  }

  @Test
  void join_isDropped_onceThePeerHasItFromItsOrigin() {
    node.join(key(0), counted(1), SOURCE);
    assertThat(node.granted()).isZero();
    assertThat(node.lastReport().getAsksList()).containsExactly(TestNodes.id(3).toBytes());

    peerHas(SOURCE);

    assertThat(node.granted()).isOne();
    node.passSeconds(3 * DELAY_SECONDS);
    assertThat(node.batches()).isEmpty();
  }

  @Test
  void question_isSentOnlyUntilThePeerHasConfirmedIt() {
    node.join(key(0), counted(1), SOURCE);
    node.granted();
    long asked = node.lastReport().getVersion();
    node.take(node.report(TOKEN).setSeen(asked - 1));
    node.granted();
    assertThat(node.lastReport().getAsksList()).containsExactly(TestNodes.id(3).toBytes());

    node.take(node.report(TOKEN).setSeen(asked));
    node.granted();

    assertThat(node.lastReport().getAsksList()).isEmpty();
  }

  @Test
  void joinThatThePeerAlreadyHas_doesNotWait() {
    peerHas(SOURCE);

    node.join(key(0), counted(1), SOURCE);

    assertThat(node.granted()).isOne();
    assertThat(node.batches()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4, 19, 30", "4, 20, 29", "5, 99, 99", "3, 99, 99"})
  void joinThatThePeersPositionLacks_isForwardedAfterTheDelay(long epoch, long sent, long covered) {
    node.join(key(0), counted(1), SOURCE);
    peerHas(new Position(epoch, sent, covered));
    node.passSeconds(DELAY_SECONDS - 1);
    assertThat(node.batches()).isEmpty();

    assertThat(node.granted()).as("forwarded, but not acknowledged").isZero();

    assertThat(node.received()).containsExactly("n0");
    assertThat(node.granted()).isOne();
  }

  @Test
  void joinWithoutASource_isForwarded_whateverThePeerReports() {
    node.join(key(0), counted(1), null);
    peerHas(SOURCE);

    node.passSeconds(DELAY_SECONDS);

    assertThat(node.received()).containsExactly("n0");
  }

  @Test
  void laterLocalWrite_doesNotCarryThePositionPastAWaitingJoin() {
    node.write(0, 1);
    node.join(key(1), deleted(), SOURCE);
    node.write(2, 3);

    assertThat(node.received()).containsExactly("n0", "n2");

    assertThat(node.granted()).isOne();
    assertThat(node.peer.tombstones("f")).isOne();
  }

  @Test
  void sync_forwardsWhatItCovers_atOnce() {
    node.join(key(0), counted(1), SOURCE);
    node.join(key(1), counted(1), SOURCE);

    node.peer.sync(Covered.only(key(1)), synced::add, node.nowMs);

    assertThat(synced).isEmpty();
    assertThat(node.received()).containsExactly("n1");
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  @Test
  void syncOfLocalWrites_forwardsNothing() {
    node.join(key(0), counted(1), SOURCE);

    node.peer.sync(Covered.localWrites(OBJECT), synced::add, node.nowMs);

    assertThat(synced).containsExactly(SyncOutcome.SAVED);
    assertThat(node.received()).isEmpty();
  }

  @Test
  void failedRoute_forwardsAtOnce() {
    node.join(key(0), counted(1), SOURCE);

    node.peer.forwardNow(node.nowMs);

    assertThat(node.received()).containsExactly("n0");
  }

  @Test
  void joinsBeyondTheBound_areStillDropped_ifThePeerHasThem() {
    joinMany();

    peerHas(SOURCE);

    assertThat(node.granted()).isEqualTo(100);
    node.passSeconds(3 * DELAY_SECONDS);
    assertThat(node.batches()).isEmpty();
  }

  @Test
  void joinsBeyondTheBound_areForwardedByAScan() {
    joinMany();

    node.passSeconds(DELAY_SECONDS);

    assertThat(node.received()).containsAll(nameRange(0, 100));
    assertThat(node.granted()).isEqualTo(100);
  }

  @Test
  void joinsBeyondTheBound_reachThePeerBeforeASyncEnds() {
    joinMany();

    node.peer.sync(Covered.all(OBJECT), synced::add, node.nowMs);

    assertThat(synced).isEmpty();
    assertThat(node.received()).containsAll(nameRange(0, 100));
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
  }

  private void joinMany() {
    IntStream.range(0, 100).forEach(i -> node.join(key(i), counted(1), SOURCE));
  }

  private void peerHas(Position reached) {
    node.take(node.report(TOKEN)
        .addOthers(position(reached.epoch(), reached.covered())
            .setSent(reached.sent())
            .setNodeId(TestNodes.id(3).toBytes())));
  }
}
