package io.miso.node;

import static io.miso.node.PrimaryClusterSimTest.A_WHILE;
import static io.miso.node.PrimaryClusterSimTest.add;
import static io.miso.node.PrimaryClusterSimTest.set;
import static io.miso.node.PrimaryClusterSimTest.withPrimary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.primary.Route;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Situations in which a function must not stay unavailable. */
final class PrimaryOutagesSimTest {

  private static Map<String, Object> named(String name, int seed) {
    return Map.of(
        "miso.node-name",
        name,
        "miso.discovery.seeds",
        List.of(SimulatedCluster.addressOf(seed).toString()),
        "miso.functions.primaries",
        List.of("jobs=node-0"));
  }

  private static void restart(SimulatedCluster cluster, int node) {
    cluster.crash(node);
    cluster.restart(node);
    cluster.advance(A_WHILE);
  }

  /** Returns three nodes that have one write. The disk of node 1 has stalled before it. */
  private static SimulatedCluster withStalledPeer() {
    SimulatedCluster cluster = withPrimary(3);
    cluster.nodes().forEach(node -> node.pin("jobs"));
    cluster.advance(Duration.ofSeconds(1));
    cluster.disk(1).stall();
    cluster.advance(Duration.ofSeconds(1));
    add(cluster, 0);
    cluster.advance(Duration.ofSeconds(1));
    return cluster;
  }

  @Test
  void restartedPrimary_servesDespiteAPeerWithAStalledDisk() {
    try (SimulatedCluster cluster = withStalledPeer()) {
      restart(cluster, 0);

      assertThat(add(cluster, 0)).isEqualTo("2");
    }
  }

  @Test
  void takeover_namesAPeerWithAStalledDisk_andSkipsItIfForcedAgain() {
    try (SimulatedCluster cluster = withStalledPeer()) {
      cluster.crash(0);
      assertThatThrownBy(() -> set(cluster, 2, "node-2", true))
          .hasMessageContainingAll("waits for 'node-1'", "'miso primary jobs node-2 --force'");

      set(cluster, 2, "node-2", true);
      assertThat(add(cluster, 2)).isEqualTo("2");
    }
  }

  @Test
  void stoppingPrimary_triesTheNextSuccessorInTime() {
    try (SimulatedCluster cluster = withStalledPeer()) {
      cluster.await(cluster.node(0).movePrimaries(Duration.ofSeconds(8)));
      cluster.advance(Duration.ofSeconds(2));

      assertThat(cluster.node(2).route("jobs").kind()).isEqualTo(Route.Kind.SERVING);
    }
  }

  @Test
  void primaryThatLostItsDisk_doesNotWaitForReplacedNodes() {
    try (SimulatedCluster cluster = withPrimary(2)) {
      add(cluster, 0);
      cluster.stop(1);
      cluster.startNode(named("node-1", 0)).pin("jobs");
      cluster.advance(A_WHILE);

      cluster.crash(0);
      cluster.startNode(named("node-0", 2));
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 3)).isEqualTo("2");

      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(3);
      cluster.startNode(named("node-0", 2));
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 4)).isEqualTo("3");
    }
  }

  @Test
  void settingOfAPeer_makesTheNamedNodeThePrimary_unlessThatWasRemoved() {
    try (SimulatedCluster cluster = PrimaryClusterSimTest.cluster(1, 1, List.of())) {
      cluster.startNode(named("node-1", 0));
      cluster.advance(A_WHILE);
      assertThat(cluster.node(0).route("jobs").kind()).isEqualTo(Route.Kind.SERVING);

      set(cluster, 0, "", false);
      cluster.startNode(named("node-2", 0));
      cluster.advance(A_WHILE);
      assertThat(cluster.node(2).route("jobs").kind()).isEqualTo(Route.Kind.ANY_NODE);
    }
  }

  @Test
  void lastNode_needsForceOnce_untilItMeetsAPeer() {
    try (SimulatedCluster cluster = withPrimary(2)) {
      cluster.stop(1);
      restart(cluster, 0);
      set(cluster, 0, "node-0", true);
      add(cluster, 0);
      restart(cluster, 0);
      assertThat(add(cluster, 0)).isEqualTo("2");

      cluster.restart(1);
      cluster.advance(A_WHILE);
      cluster.stop(1);
      restart(cluster, 0);
      assertThat(add(cluster, 0)).contains("has not heard from a peer");
    }
  }

  @Test
  void takeover_outlastsTheChangesThatItsNodeHasMissed() {
    try (SimulatedCluster cluster = withPrimary(3)) {
      cluster.stop(2);
      set(cluster, 0, "node-1", false);
      set(cluster, 0, "node-0", true);
      cluster.crash(0);
      cluster.stop(1);
      cluster.restart(2);
      cluster.advance(A_WHILE);
      set(cluster, 2, "node-2", true);

      cluster.restart(1);
      cluster.advance(A_WHILE);
      assertThat(cluster.node(1).route("jobs").assignment().name()).isEqualTo("node-2");
    }
  }

  @Test
  void renamedPrimary_takesItsNewName_andItsOutageIsLoggedOnce() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = withPrimary(2)) {
      cluster.crash(0);
      cluster.advance(A_WHILE);
      assertThat(log.about("function 'jobs' is unavailable"))
          .singleElement()
          .asString()
          .contains("WARN");

      cluster.restart(0, named("edge", 1));
      cluster.advance(A_WHILE);
      assertThat(cluster.node(1).route("jobs").assignment().name()).isEqualTo("edge");
      assertThat(add(cluster, 0)).isEqualTo("1");
      assertThat(log.about("function 'jobs' is available again")).hasSize(1);
    }
  }
}
