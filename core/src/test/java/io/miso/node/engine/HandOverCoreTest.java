package io.miso.node.engine;

import static io.miso.node.engine.LifeCycle.ABSENT;
import static io.miso.node.engine.LifeCycle.PASSIVATED;
import static io.miso.node.engine.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica of a function that left the node is dropped only after a peer has just confirmed it. */
final class HandOverCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final NodeId ONE = TestNodes.id(2);
  private static final NodeId TWO = TestNodes.id(3);
  private static final long FRESH_MS = 2_000;
  private static final long HOURS_MS = 2 * 3_600_000;

  /** This retention makes the node sweep every 10 s. */
  private final TestEngine node = new TestEngine("replication.tombstone-retention = 2 minutes");

  HandOverCoreTest() {
    node.increment(KEY);
  }

  @Test
  void wantedReplica_stays() {
    node.replication.holders = new Holders(true, List.of(ONE), List.of(ONE));
    node.time.passes(HOURS_MS);
    acknowledge(ONE, node.time.nowMs);

    assertThat(node.replication.confirming).isEmpty();
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
  }

  @Test
  void onlyAPeerThatWantsTheReplica_releasesIt() {
    node.replication.holders = new Holders(false, List.of(TWO), List.of(ONE, TWO));
    awaitQuestion();

    acknowledge(ONE, node.time.nowMs);
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
    acknowledge(TWO, node.time.nowMs);
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ABSENT);
    assertThat(node.replication.released).containsExactly("f");
  }

  @Test
  void replicaThatChangedAfterTheQuestion_stays() {
    wantedOnlyBy(ONE);
    awaitQuestion();
    long version = node.replica(KEY).published().version();
    node.increment(KEY);
    node.time.passes(200);

    node.engine.acknowledged(ONE, KEY, version, node.time.nowMs);

    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
  }

  /** The peer may have lost its data since. */
  @Test
  void peerThatAcknowledgedLongAgo_isAskedAgain() {
    wantedOnlyBy(ONE);
    acknowledge(ONE, node.time.nowMs);
    awaitQuestion();
    assertThat(node.replication.confirming).containsExactly(ONE);
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);

    acknowledge(ONE, node.time.nowMs);

    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ABSENT);
  }

  @Test
  void lateResponse_doesNotReleaseTheReplica() {
    wantedOnlyBy(ONE);
    awaitQuestion();
    long askedAtMs = node.time.nowMs;
    node.time.passes(FRESH_MS + 1);

    acknowledge(ONE, askedAtMs);
    node.time.passes(60_000);

    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
  }

  @Test
  void silentPeers_areAskedInTurn_withBackoff() {
    wantedOnlyBy(ONE, TWO);
    awaitQuestion();
    List<Integer> askedAfterS = new ArrayList<>(List.of(0));
    for (int seconds = 10; seconds <= 100; seconds += 10) {
      node.time.passes(10_000);
      if (node.replication.confirming.size() > askedAfterS.size()) {
        askedAfterS.add(seconds);
      }
    }

    assertThat(askedAfterS).containsExactly(0, 10, 20, 40, 80);
    assertThat(node.replication.confirming).startsWith(ONE, TWO, ONE, TWO);
  }

  private void wantedOnlyBy(NodeId... peers) {
    node.replication.holders = new Holders(false, List.of(peers), List.of(peers));
  }

  private void awaitQuestion() {
    for (long ms = 0; ms < HOURS_MS && node.replication.confirming.isEmpty(); ms += 1_000) {
      node.time.passes(1_000);
    }
    assertThat(node.replication.confirming).isNotEmpty();
  }

  private void acknowledge(NodeId peer, long asOfMs) {
    node.engine.acknowledged(peer, KEY, node.replica(KEY).published().version(), asOfMs);
  }
}
