package io.miso.node;

import static io.miso.node.Sites.counter;
import static io.miso.node.Sites.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sites whose nodes differ from the parent's record of them. */
final class SiteDisagreementsClusterSimTest {
  private static final CrdtKey OF_A = counter("a/sales");

  @Test
  void nodeThatHasNotMetItsPeers_doesNotEndTheReplicationOfTheirFunctions() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      int shop = sites.start("a", "cloud");
      sites.add(shop, counter("a/visits"), 1);
      sites.advance(3);
      partition(sites, shop, shop + 1);
      sites.start("a", "cloud");
      sites.advance(5);

      sites.add(shop, OF_A, 1);
      sites.advance(1);

      assertThat(sites.objects(cloud)).containsExactly("a/sales", "a/visits");
    }
  }

  @Test
  void sync_overAnUplinkWithoutTheObjectsPrefix_isNotAcknowledged() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      int narrow = sites.start("a", "cloud", "a/");
      sites.run(cloud, narrow);
      sites.advance(3);
      partition(sites, narrow, narrow + 1);
      int wide = sites.start("a", "cloud", "a/", "catalog/");
      sites.run(wide);
      sites.advance(3);
      sites.cluster.crash(wide);
      sites.advance(3);
      CrdtKey catalog = counter("catalog/items");
      sites.add(cloud, catalog, 1);

      SyncResult result = sites.sync(cloud, catalog, SyncScope.ALL);

      assertThat(sites.objects(narrow)).isEmpty();
      assertThat(result.acknowledged()).isEmpty();
      assertThat(names(result.missing())).containsExactly("site a");
      assertThat(sites.status(narrow).getParent().getOnline()).isTrue();
    }
  }

  @Test
  void firstSyncOfAFunction_waitsForTheHubsThatHaveYetToKeepIt() {
    try (Sites sites = new Sites(Map.of())) {
      SimulatedNode one = sites.cluster.node(sites.start("cloud", ""));
      SimulatedNode other = sites.cluster.node(sites.start("cloud", ""));
      int shop = sites.start("a", "cloud");
      sites.advance(5);
      sites.cluster.network().delay(one, other, Duration.ofMillis(50));
      sites.cluster.network().delay(other, one, Duration.ofMillis(50));
      sites.add(shop, OF_A, 1);

      SyncResult result = sites.sync(shop, OF_A, SyncScope.PARENT);

      assertThat(names(result.acknowledged())).containsExactly("node-0", "node-1");
    }
  }

  @Test
  void removedSite_whoseNodeWasReplacedMeanwhile_bringsNothingBack(@TempDir Path exports)
      throws Exception {
    ExpectedLog.of(
        () -> returnWithOtherNodes(exports),
        "has been offline",
        "was removed from the cluster",
        "recovered the data");
  }

  private static void returnWithOtherNodes(Path exports) {
    try (Sites sites = new Sites(
        Map.of("miso.peers.forget-after", "1 minute", "miso.export-dir", exports.toString()))) {
      int cloud = sites.start("cloud", "");
      int otherHub = sites.start("cloud", "");
      int first = sites.start("a", "cloud");
      sites.add(first, OF_A, 1);
      sites.add(first, counter("a/visits"), 1);
      sites.advance(3);
      for (int node = first; node <= first + 2; node++) {
        partition(sites, node, cloud);
        partition(sites, node, otherHub);
      }
      int second = sites.start("a", "cloud");
      sites.start("a", "cloud");
      sites.advance(10);
      sites.cluster.crash(first);
      sites.add(second, counter("a/visits"), 1);
      sites.delete(cloud, OF_A);
      sites.advance(5 * 60);
      assertThat(sites.replicas(cloud)).isEqualTo(1);

      sites.cluster.network().heal();
      sites.advance(120);

      assertThat(sites.objects(cloud)).containsExactly("a/visits");
      assertThat(sites.objects(second)).containsExactly("a/visits");
      assertThat(sites.read(cloud, counter("a/visits"))).isEqualTo(2);
    }
  }

  @Test
  void newSite_withTheNameOfARemovedOne_keepsItsData() throws Exception {
    ExpectedLog.of(SiteDisagreementsClusterSimTest::reuseName, "site 'a' has been offline");
  }

  private static void reuseName() {
    try (Sites sites = new Sites(Map.of("miso.peers.forget-after", "1 minute"))) {
      int cloud = sites.start("cloud", "");
      int otherHub = sites.start("cloud", "");
      int former = sites.start("a", "cloud");
      sites.advance(3);
      sites.cluster.crash(former);
      sites.advance(120);
      assertThat(sites.status(cloud).getChildren(0).getRemoved()).isTrue();
      partition(sites, former + 1, cloud);
      partition(sites, former + 1, otherHub);
      sites.add(sites.start("a", "cloud"), OF_A, 1);

      sites.cluster.network().heal();
      sites.advance(30);

      assertThat(sites.objects(cloud)).containsExactly("a/sales");
    }
  }

  private static void partition(Sites sites, int one, int other) {
    sites
        .cluster
        .network()
        .partition(SimulatedCluster.addressOf(one), SimulatedCluster.addressOf(other));
  }
}
