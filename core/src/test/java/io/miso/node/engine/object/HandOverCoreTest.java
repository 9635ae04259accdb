package io.miso.node.engine.object;

import static io.miso.node.engine.object.LifeCycle.ABSENT;
import static io.miso.node.engine.object.LifeCycle.PASSIVATED;
import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica of a function that left the node is dropped only after a peer has just confirmed it. */
final class HandOverCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final NodeId ONE = TestNodes.id(2);
  private static final NodeId TWO = TestNodes.id(3);
  private static final long FRESH_MS = 2_000;
  private static final long HOURS_MS = 2 * 3_600_000;

  /** This retention makes the node sweep every 10 s. */
  private final TestEngine node =
      new TestEngine("replication.tombstone-retention = 2 minutes, " + TestEngine.RARELY_ACTIVE);

  HandOverCoreTest() {
    node.increment(KEY);
  }

  @Test
  void wantedReplica_stays() {
    node.replication.holders = new Holders(true, List.of(ONE), List.of(ONE));
    node.time.passes(HOURS_MS);

    assertThat(node.replication.confirming).isEmpty();
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
  }

  @Test
  void onlyAPeerThatStillWantsTheReplica_releasesIt() {
    wantedOnlyBy(ONE, TWO);
    awaitQuestion();
    node.replication.holders = new Holders(false, List.of(TWO), List.of(ONE, TWO));

    confirm(ONE, number());
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
    confirm(TWO, number());
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ABSENT);
    assertThat(node.replication.released).containsExactly("f");
  }

  @Test
  void replicaThatChangedAfterThePosition_stays() {
    wantedOnlyBy(ONE);
    awaitQuestion();
    long position = number();
    node.increment(KEY);
    node.time.passes(200);

    confirm(ONE, position);

    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
  }

  @Test
  void noPeerIsAsked_beforeTheFunctionHasBeenUnwantedForLong() {
    wantedOnlyBy(ONE);

    node.time.passes(3_500_000);

    assertThat(node.replication.confirming).isEmpty();
  }

  /** The peer may have lost its data since. */
  @Test
  void lateResponse_doesNotReleaseTheReplica_andThePeerIsAskedAgain() {
    wantedOnlyBy(ONE);
    awaitQuestion();
    node.time.passes(FRESH_MS + 1);

    confirm(ONE, number());
    node.replication.confirming.clear();
    awaitQuestion();
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);

    confirm(ONE, number());
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ABSENT);
  }

  @Test
  void manyReplicas_goAfterOneConfirmation() {
    IntStream.range(0, 3 * ReplicaWalk.SLICE).forEach(i -> node.increment(counter("n" + i)));
    wantedOnlyBy(ONE);
    awaitQuestion();

    confirm(ONE, Long.MAX_VALUE);
    node.time.passes(100);

    assertThat(node.replication.released).containsExactly("f");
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

  private long number() {
    return node.replica(KEY).number();
  }

  private void confirm(NodeId peer, long number) {
    List.copyOf(node.replication.confirming).stream()
        .filter(each -> each.peer().equals(peer))
        .forEach(each -> each.reply().accept(number));
  }
}
