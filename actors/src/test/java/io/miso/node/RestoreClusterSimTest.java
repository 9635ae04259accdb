package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.node.storage.InterruptedRejoin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of two nodes is restored from a backup. */
final class RestoreClusterSimTest {
  private static final int BACKUP = 7;
  private static final CrdtKey KEPT = key("kept");
  private static final CrdtKey DELETED = key("deleted");
  private static final CrdtKey REUSED = key("reused");

  private static final CrdtKey UNSHARED =
      new CrdtKey(ObjectKey.defaultOf("local"), "n", CrdtType.PNCOUNTER);

  @TempDir
  Path exports;

  @Test
  void backupFromBeforeDroppedTombstones_spreadsNothingThatWasDeleted() throws IOException {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      List.of(DELETED, REUSED)
          .forEach(key -> done(cluster, cluster.node(0), key, new Update.Delete()));
      cluster.advance(Duration.ofSeconds(100));
      done(cluster, cluster.node(0), REUSED, new Update.CounterAdd(1));

      restore(cluster);

      assertValues(cluster, 0, 1);
      assertThat(counter(cluster, cluster.node(1), UNSHARED)).isEqualTo(7);
      try (Stream<Path> files = Files.list(exports)) {
        assertThat(Files.readString(files.findFirst().orElseThrow()))
            .contains("deleted", "reused")
            .doesNotContain("kept");
      }
    }
  }

  @Test
  void backupFromBeforeTombstonesThatRemain_getsThem_andExportsNothing() {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      List.of(DELETED, REUSED)
          .forEach(key -> done(cluster, cluster.node(0), key, new Update.Delete()));
      cluster.advance(Duration.ofSeconds(5));

      restore(cluster);

      assertValues(cluster, 0, 0);
      assertThat(exports).isEmptyDirectory();
    }
  }

  @Test
  void crashRightAfterTombstonesWereDropped_isNoRestore() {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      done(cluster, cluster.node(0), DELETED, new Update.Delete());
      cluster.advance(Duration.ofSeconds(100));
      NodeId id = cluster.node(1).id();

      cluster.crash(1);
      cluster.restart(1);
      cluster.advance(Duration.ofSeconds(60));

      assertValues(cluster, 0, 100);
      assertThat(cluster.node(1).id()).isEqualTo(id);
    }
  }

  @Test
  void orderlyRestarts_continueTheReplicaIds() {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      for (int start = 0; start < 5; start++) {
        cluster.stop(1);
        done(cluster, cluster.restart(1), KEPT, new Update.CounterAdd(1));
        cluster.advance(Duration.ofSeconds(2));
      }

      assertThat(counter(cluster, cluster.node(0), KEPT)).isEqualTo(105);
      assertThat(ClusterCalls.read(cluster, cluster.node(0), KEPT).replicas()).hasSize(2);
    }
  }

  @Test
  void twoStartsOnOneStoppedDirectory_doNotBothContinueItsIds() {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      cluster.stop(1);
      cluster.copyDisk(1, BACKUP);
      cluster.restart(1);
      cluster.advance(Duration.ofSeconds(2));
      cluster.network().isolate(cluster.node(1));
      done(cluster, cluster.node(1), KEPT, new Update.CounterAdd(1));
      cluster.stop(1);
      cluster.copyDisk(1, BACKUP + 1);
      cluster.network().heal();

      cluster.copyDisk(BACKUP, 1);
      cluster.restart(1);
      cluster.advance(Duration.ofSeconds(20));
      done(cluster, cluster.node(1), KEPT, new Update.CounterAdd(10));
      cluster.advance(Duration.ofSeconds(20));
      cluster.copyDisk(BACKUP + 1, BACKUP);
      restore(cluster);

      cluster.nodes().forEach(node -> assertThat(counter(cluster, node, KEPT)).isEqualTo(111));
    }
  }

  @Test
  void rolledBackNode_sellsWhileItIsOffline_andNoSaleIsErased() {
    CrdtKey stock = new CrdtKey(KEPT.object(), "stock", CrdtType.BOUNDED_COUNTER);
    try (SimulatedCluster cluster = clusterWithBackup()) {
      done(cluster, cluster.node(1), stock, new Update.CounterAdd(100));
      cluster.advance(Duration.ofSeconds(1));
      cluster.copyDisk(1, BACKUP);
      done(cluster, cluster.node(1), stock, new Update.CounterSubtract(70));
      cluster.advance(Duration.ofSeconds(20));
      cluster.network().isolate(cluster.node(1));

      restore(cluster);
      done(cluster, cluster.node(1), stock, new Update.CounterAdd(1));
      done(cluster, cluster.node(1), stock, new Update.CounterSubtract(40));
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(30));

      assertThat(((BoundedCounter) ClusterCalls.read(cluster, cluster.node(0), stock)).value())
          .isEqualTo(-9);
    }
  }

  @Test
  void dataThatAnEarlierReleaseLeftUnderAFormerId_isMerged() throws IOException {
    try (SimulatedCluster cluster = clusterWithBackup()) {
      InterruptedRejoin.leaveOn(cluster.disk(BACKUP).mount(), TestNodes.id(77));

      restore(cluster);

      assertThat(cluster.node(1).id()).isEqualTo(TestNodes.id(77));
      assertThat(counter(cluster, cluster.node(1), UNSHARED)).isEqualTo(7);
      assertValues(cluster, 100, 100);
    }
  }

  private SimulatedCluster clusterWithBackup() {
    SimulatedCluster cluster = SimulatedCluster.of(
        2,
        1,
        Map.of(
            "miso.storage.mode",
            "async",
            "miso.storage.directory",
            "simulated",
            "miso.export-dir",
            exports.toString()));
    for (CrdtKey key : List.of(KEPT, DELETED, REUSED)) {
      cluster.nodes().forEach(node -> done(cluster, node, key, new Update.CounterAdd(50)));
    }
    done(cluster, cluster.node(1), UNSHARED, new Update.CounterAdd(7));
    cluster.advance(Duration.ofSeconds(15));
    cluster.copyDisk(1, BACKUP);
    return cluster;
  }

  private static void restore(SimulatedCluster cluster) {
    cluster.crash(1);
    cluster.copyDisk(BACKUP, 1);
    cluster.restart(1);
    cluster.advance(Duration.ofSeconds(60));
  }

  private static void assertValues(SimulatedCluster cluster, long deleted, long reused) {
    for (SimulatedNode node : cluster.nodes()) {
      assertThat(counter(cluster, node, KEPT)).isEqualTo(100);
      assertThat(counter(cluster, node, DELETED)).isEqualTo(deleted);
      assertThat(counter(cluster, node, REUSED)).isEqualTo(reused);
    }
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.PNCOUNTER);
  }
}
