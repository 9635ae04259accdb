package io.miso.node;

import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A connected peer sees a prefix of the writes to an object, whether it gets them as deltas or by a fetch. */
final class OrderClusterSimTest {
  private static final Update ADD = new Update.CounterAdd(1);
  private static final int TURNS = 60;

  static Stream<ObjectKey> objects() {
    return Stream.of(ObjectKey.defaultOf("f"), ObjectKey.database("f", 0));
  }

  @ParameterizedTest
  @MethodSource("objects")
  void peerThatFetchesANewName_hasTheEarlierWritesOfItsObject(ObjectKey object) {
    Random random = new Random(1);
    CrdtKey total = counter(object, "total");
    try (SimulatedCluster cluster = connected(total)) {
      for (int turn = 1; turn <= TURNS; turn++) {
        CrdtKey order = counter(object, "order " + turn);
        done(cluster, cluster.node(0), total, ADD);
        done(cluster, cluster.node(0), order, ADD);
        cluster.advance(Duration.ofMillis(random.nextInt(30)));

        assertThat(readOnPeer(cluster, total, order)).containsExactly((long) turn, 1L);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("objects")
  void peer_neverLacksBothNames_ofAValueThatMovesBetweenThem(ObjectKey object) {
    Random random = new Random(1);
    List<CrdtKey> names = List.of(counter(object, "even"), counter(object, "odd"));
    try (SimulatedCluster cluster = connected(names.get(1))) {
      done(cluster, cluster.node(0), names.get(0), ADD);
      cluster.advance(Duration.ofSeconds(1));
      for (int turn = 0; turn < TURNS; turn++) {
        done(cluster, cluster.node(0), names.get(1 - turn % 2), ADD);
        done(cluster, cluster.node(0), names.get(turn % 2), new Update.Delete());
        cluster.advance(Duration.ofMillis(random.nextInt(30)));

        assertThat(readOnPeer(cluster, names.get(0), names.get(1))).contains(1L);
      }
    }
  }

  private static SimulatedCluster connected(CrdtKey key) {
    SimulatedCluster cluster = SimulatedCluster.of(
        2, 1, Map.of("miso.storage.directory", "data", "miso.engine.activate-after", "4"));
    everybodyReads(cluster, key);
    cluster.advance(Duration.ofSeconds(5));
    return cluster;
  }

  private static List<Long> readOnPeer(SimulatedCluster cluster, CrdtKey one, CrdtKey other) {
    List<BatchStep> reads =
        List.of(new BatchStep(one, Step.Look.LOOK), new BatchStep(other, Step.Look.LOOK));
    BatchOutcome outcome = cluster.await(cluster.node(1).operations().batch(one.object(), reads));
    return ((BatchOutcome.Applied) outcome)
        .results().stream()
            .map(read -> ((PNCounter) ((StepResult.State) read).state()).value())
            .toList();
  }

  private static CrdtKey counter(ObjectKey object, String name) {
    return new CrdtKey(object, name, CrdtType.PNCOUNTER);
  }
}
