package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operations on a whole object whose evicted CRDTs fill more than one page. */
final class EvictionClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final List<CrdtKey> KEYS = IntStream.range(10_000, 11_200)
      .mapToObj(number -> new CrdtKey(OBJECT, "n" + number, CrdtType.PNCOUNTER))
      .toList();

  @Test
  void newPeer_fetchesAllOfThem_forItsFirstList() {
    try (SimulatedCluster cluster = withEvictedCounters()) {
      SimulatedNode second = cluster.startNode(cluster.node(0));

      assertThat(cluster.await(second.operations().list(OBJECT))).isEqualTo(KEYS);
    }
  }

  @Test
  void deletion_removesAllOfThem() {
    try (SimulatedCluster cluster = withEvictedCounters()) {
      SimulatedNode node = cluster.node(0);

      assertThat(cluster.await(node.operations().deleteObject(OBJECT))).isEqualTo(KEYS.size());

      assertThat(cluster.await(node.operations().list(OBJECT))).isEmpty();
      assertThat(node.operations().objects("f")).isEmpty();
      assertThat(counter(cluster, node, KEYS.get(1_100))).isZero();
    }
  }

  @Test
  void expiryTime_isSetOnAllOfThem_andAppliesAfterTheyAreEvictedAgain() {
    try (SimulatedCluster cluster = withEvictedCounters()) {
      SimulatedNode node = cluster.node(0);

      assertThat(cluster.await(node.operations()
              .expireObject(OBJECT, new Update.Expire(10_000, true), Deadline.NONE)))
          .isEqualTo(KEYS.size());

      cluster.advance(Duration.ofSeconds(8));
      assertThat(node.operations().objects("f")).containsValue(KEYS.size());
      cluster.advance(Duration.ofSeconds(5));
      assertThat(node.operations().objects("f")).isEmpty();
    }
  }

  @Test
  void expiryTime_isNotSetOnTheFenceOfALock() {
    try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, Map.of())) {
      SimulatedNode node = cluster.node(0);
      CrdtKey fence = new CrdtKey(OBJECT, "miso:fence:job", CrdtType.PNCOUNTER);
      cluster.await(node.operations().add(fence, 1));

      assertThat(cluster.await(
              node.operations().expireObject(OBJECT, new Update.Expire(10, true), Deadline.NONE)))
          .isZero();
    }
  }

  private static SimulatedCluster withEvictedCounters() {
    SimulatedCluster cluster = SimulatedCluster.of(
        1,
        1,
        Map.of(
            "miso.storage.directory", "simulated",
            "miso.functions.evict-after", "1 s",
            "miso.replication.repair-interval", "1 s"));
    cluster.await(CompletableFuture.allOf(KEYS.stream()
        .map(key -> cluster.node(0).operations().add(key, 1).toCompletableFuture())
        .toArray(CompletableFuture[]::new)));
    cluster.advance(Duration.ofSeconds(6));
    return cluster;
  }
}
