package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Limits bind local operations; a join is never refused. */
class LimitsClusterSimTest {
  private static final CrdtKey SET = new CrdtKey(ObjectKey.defaultOf("f"), "set", CrdtType.OR_SET);

  @Test
  void twoNodesAtTheirLimitOfElements_joinBeyondIt_andTakeNoMore() {
    try (SimulatedCluster cluster =
        SimulatedCluster.of(2, 1, Map.of("miso.limits.elements-per-crdt", 3))) {
      cluster.nodes().forEach(node -> cluster.await(node.operations().read(SET)));
      cluster.network().isolate(cluster.node(0));
      for (int i = 0; i < 3; i++) {
        assertThat(add(cluster, 0, "a" + i)).isInstanceOf(Done.class);
        assertThat(add(cluster, 1, "b" + i)).isInstanceOf(Done.class);
      }
      assertThat(add(cluster, 0, "more"))
          .isInstanceOfSatisfying(
              Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.LIMIT));
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(15));
      for (SimulatedNode node : cluster.nodes()) {
        ORSet set = (ORSet) ((Done) cluster.await(node.operations().read(SET))).state();
        assertThat(set.size()).as(node.name()).isEqualTo(6);
      }
      assertThat(add(cluster, 1, "more")).isInstanceOf(Refused.class);
      assertThat(add(cluster, 1, "a1")).as("is there already").isInstanceOf(Done.class);
    }
  }

  @Test
  void syncsThatWaitForAPeer_areLimited_andMakeRoomWhenTheyAreOver() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, Map.of("miso.limits.syncs", 2))) {
      cluster.nodes().forEach(node -> cluster.await(node.operations().read(SET)));
      cluster.advance(Duration.ofSeconds(2));
      cluster.network().isolate(cluster.node(1));
      add(cluster, 0, "a");

      List<CompletableFuture<SyncResult>> waiting = List.of(sync(cluster), sync(cluster));
      cluster.advance(Duration.ofMillis(1));
      assertThatThrownBy(() -> cluster.await(sync(cluster)))
          .hasCauseInstanceOf(BusyException.class)
          .hasMessageContaining(
              "sync limit reached: 2 syncs are in progress on this node (setting miso.limits.syncs)");

      assertThat(waiting).noneMatch(CompletableFuture::isDone);
      cluster.network().heal();
      waiting.forEach(cluster::await);
      assertThat(cluster.await(sync(cluster)).missing()).isEmpty();
      assertThat(cluster.await(cluster.node(0).operations().status()).getLimitsList())
          .containsExactly(LimitStatus.newBuilder()
              .setSetting("miso.limits.syncs")
              .setRefused(1)
              .build());
    }
  }

  private static CompletableFuture<SyncResult> sync(SimulatedCluster cluster) {
    return cluster
        .node(0)
        .operations()
        .sync(SET.object(), Duration.ofSeconds(5))
        .toCompletableFuture();
  }

  private static Object add(SimulatedCluster cluster, int node, String element) {
    return cluster.await(
        cluster.node(node).operations().update(SET, new Update.SetAdd(Value.of(element))));
  }
}
