package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes without storage that shut down. */
final class HandoffClusterSimTest {
  private static final int KEYS = 20;

  private static CrdtKey key(int number) {
    return new CrdtKey(
        ObjectKey.of("function-" + number % 3, "user-" + number), "visits", CrdtType.PNCOUNTER);
  }

  @Test
  void nodeWithoutAReachablePeer_logsWhatItLoses() throws Exception {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      cluster.await(cluster.node(0).operations().add(key(0), 1));
      cluster.network().isolate(cluster.node(0));

      ExpectedLog.of(() -> cluster.shutDown(0), "could not hand function 'function-0'");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void overlappingShutdowns_leaveEveryWriteOnTheLastNode(long seed) {
    Random random = new Random(seed);
    try (SimulatedCluster cluster = SimulatedCluster.of(4, seed, Map.of())) {
      List<SimulatedNode> running = new ArrayList<>(cluster.nodes());
      running.forEach(from -> running.forEach(
          to -> cluster.network().delay(from, to, Duration.ofMillis(random.nextInt(60)))));
      long[] expected = new long[KEYS];
      List<CompletionStage<?>> stops = new ArrayList<>();
      while (running.size() > 1) {
        SimulatedNode node = running.remove(random.nextInt(running.size()));
        for (int writes = stops.isEmpty() ? 5 : random.nextInt(2); writes > 0; writes--) {
          int number = random.nextInt(KEYS);
          cluster.await(node.operations().add(key(number), 1));
          expected[number]++;
        }
        stops.add(cluster.call(node::leave));
        cluster.advance(Duration.ofMillis(random.nextInt(600)));
      }
      stops.forEach(cluster::await);

      for (int number = 0; number < KEYS; number++) {
        assertThat(ClusterCalls.counter(cluster, running.get(0), key(number)))
            .as("key %d", number)
            .isEqualTo(expected[number]);
      }
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Effort.of(5, 200));
  }
}
