package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Who has one change, of nodes that would not tell each other of it for an hour. */
final class AcknowledgementClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey OTHER = new CrdtKey(OBJECT, "other", CrdtType.PNCOUNTER);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SOON = Duration.ofSeconds(1);

  @Test
  void deliveryToAll_isOverOnceEveryNodeHasTheChange_withoutTheInterval() {
    try (SimulatedCluster cluster = cluster(4)) {
      CompletableFuture<SyncResult> delivery = addAndDeliver(cluster, 0);
      cluster.advance(SOON);

      assertThat(delivery).isCompleted();
      assertThat(delivery.join().complete()).isTrue();
      assertThat(delivery.join().acknowledged())
          .extracting(NodeInfo::nodeId)
          .containsExactlyInAnyOrder(ids(cluster, 1, 2, 3));
      for (SimulatedNode node : cluster.nodes()) {
        assertThat(counter(cluster, node, COUNTER)).isEqualTo(1);
      }
    }
  }

  @Test
  void deliveryToSome_doesNotWaitForTheSlowOnes_whichHaveItLater() {
    try (SimulatedCluster cluster = cluster(4)) {
      for (int slow = 2; slow < 4; slow++) {
        cluster.network().delay(cluster.node(0), cluster.node(slow), Duration.ofSeconds(3));
      }
      CompletableFuture<SyncResult> delivery = addAndDeliver(cluster, 1);
      cluster.advance(SOON);

      assertThat(delivery).isCompleted();
      assertThat(delivery.join().acknowledged())
          .extracting(NodeInfo::nodeId)
          .containsExactly(cluster.node(1).nodeId());
      assertThat(delivery.join().missing()).isEmpty();
      assertThat(delivery.join().unreachable()).isEmpty();
      assertThat(counter(cluster, cluster.node(3), COUNTER)).isZero();
      cluster.advance(Duration.ofSeconds(4));
      assertThat(counter(cluster, cluster.node(3), COUNTER)).isEqualTo(1);
    }
  }

  @Test
  void nodeThatIsCutOff_isUnreachable_andHoldsNobodyUp() {
    try (SimulatedCluster cluster = cluster(4)) {
      cluster.network().isolate(cluster.node(3));
      cluster.advance(Duration.ofSeconds(20));
      List<CompletableFuture<SyncResult>> deliveries =
          List.of(addAndDeliver(cluster, 0), addAndDeliver(cluster, 3));
      cluster.advance(SOON);

      for (CompletableFuture<SyncResult> delivery : deliveries) {
        assertThat(delivery).isCompleted();
        assertThat(delivery.join().acknowledged())
            .extracting(NodeInfo::nodeId)
            .containsExactlyInAnyOrder(ids(cluster, 1, 2));
        assertThat(delivery.join().unreachable())
            .extracting(NodeInfo::nodeId)
            .containsExactly(cluster.node(3).nodeId());
      }
    }
  }

  @Test
  void nodeThatIsSilentUntilTheTimeout_isMissing() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.network().isolate(cluster.node(2));
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));
      CompletableFuture<SyncResult> delivery = deliver(cluster, 0, Duration.ofSeconds(1));
      cluster.advance(Duration.ofMillis(900));
      assertThat(delivery).isNotDone();
      cluster.advance(Duration.ofMillis(200));

      assertThat(delivery).isCompleted();
      assertThat(delivery.join().acknowledged()).hasSize(1);
      assertThat(delivery.join().missing())
          .extracting(NodeInfo::nodeId)
          .containsExactly(cluster.node(2).nodeId());
    }
  }

  @Test
  void functionThatRunsNowhereElse_hasNobodyToWaitFor() {
    try (SimulatedCluster cluster =
        SimulatedCluster.of(3, 1, Map.of("miso.replication.interval", "1 h"))) {
      List<CompletableFuture<SyncResult>> deliveries =
          List.of(addAndDeliver(cluster, 0), addAndDeliver(cluster, 2));
      cluster.advance(SOON);

      assertThat(deliveries)
          .allSatisfy(delivery -> assertThat(delivery)
              .isCompletedWithValue(new SyncResult(List.of(), List.of(), List.of())));
    }
  }

  @Test
  void deliveryOfOneCrdt_takesItsObjectAlong_andLeavesOtherObjectsToTheInterval() {
    CrdtKey elsewhere = new CrdtKey(
        new ObjectKey(OTHER.object().function(), "elsewhere"), OTHER.name(), OTHER.type());
    try (SimulatedCluster cluster = cluster(2)) {
      everybodyReads(cluster, OTHER);
      everybodyReads(cluster, elsewhere);
      done(cluster, cluster.node(0), elsewhere, new Update.CounterAdd(5));
      done(cluster, cluster.node(0), OTHER, new Update.CounterAdd(5));
      CompletableFuture<SyncResult> delivery = addAndDeliver(cluster, 0);
      cluster.advance(SOON);

      assertThat(delivery.join().acknowledged()).hasSize(1);
      assertThat(counter(cluster, cluster.node(1), COUNTER)).isEqualTo(1);
      assertThat(counter(cluster, cluster.node(1), OTHER)).isEqualTo(5);
      assertThat(counter(cluster, cluster.node(1), elsewhere)).isZero();
    }
  }

  private static SimulatedCluster cluster(int size) {
    SimulatedCluster cluster = SimulatedCluster.of(
        size,
        1,
        Map.of("miso.replication.interval", "1 h", "miso.replication.repair-interval", "1 h"));
    everybodyReads(cluster, COUNTER);
    return cluster;
  }

  private static CompletableFuture<SyncResult> addAndDeliver(SimulatedCluster cluster, int nodes) {
    done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));
    return deliver(cluster, nodes, TIMEOUT);
  }

  private static CompletableFuture<SyncResult> deliver(
      SimulatedCluster cluster, int nodes, Duration timeout) {
    return cluster.node(0).operations().deliver(COUNTER, nodes, timeout).toCompletableFuture();
  }

  private static String[] ids(SimulatedCluster cluster, int... nodes) {
    return Arrays.stream(nodes)
        .mapToObj(node -> cluster.node(node).nodeId())
        .toArray(String[]::new);
  }
}
