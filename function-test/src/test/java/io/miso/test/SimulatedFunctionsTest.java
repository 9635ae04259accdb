package io.miso.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.SyncResult;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Functions that block, on nodes whose time stands still. */
final class SimulatedFunctionsTest {

  @Test
  void whoeverWaits_isAnswered_howeverItWaits() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
      PNCounter here = counter(cluster, 0);
      PNCounter there = counter(cluster, 1);
      CompletableFuture.allOf(
              here.addAsync(1).toCompletableFuture(), there.addAsync(2).toCompletableFuture())
          .join();
      assertThat(here.getValue()).isGreaterThanOrEqualTo(1);
      assertThat(CompletableFuture.supplyAsync(() -> there.add(3)).join())
          .isGreaterThanOrEqualTo(5);
    }
  }

  @Test
  void timeStandsStill_betweenACallAndWaitingForIt() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      Miso here = EmbeddedMiso.of(cluster.node(0), "visits");
      here.statefulObject().getPNCounter("sum").add(1);
      counter(cluster, 1).add(1);
      cluster.advance(Duration.ofSeconds(1));
      cluster.network().partition(cluster.node(0), cluster.node(1));
      here.statefulObject().getPNCounter("sum").add(1);
      CompletableFuture<SyncResult> synced =
          here.statefulObject().syncAsync(Duration.ofSeconds(5)).toCompletableFuture();
      cluster.network().heal();
      assertThat(synced.join().acknowledged()).hasSize(1);
    }
  }

  @Test
  void aNodeThatIsFrozen_leavesNobodyWaiting() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      PNCounter here = counter(cluster, 0);
      cluster.pause(0);
      assertThatThrownBy(() -> here.add(1))
          .isInstanceOf(MisoException.Unconfirmed.class)
          .hasStackTraceContaining("change on node-0 got no response in time");
    }
  }

  @Test
  void aClosedCluster_saysSo() {
    SimulatedCluster cluster = SimulatedCluster.of(1);
    PNCounter here = counter(cluster, 0);
    cluster.close();
    assertThatThrownBy(() -> here.add(1)).hasMessage("the simulated cluster is closed");
  }

  private static PNCounter counter(SimulatedCluster cluster, int node) {
    return EmbeddedMiso.of(cluster.node(node), "visits").statefulObject().getPNCounter("sum");
  }
}
