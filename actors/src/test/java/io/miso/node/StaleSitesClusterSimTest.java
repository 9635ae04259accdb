package io.miso.node;

import static io.miso.node.Sites.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted data must not return from a site that missed the deletion, even if nodes were replaced or removed meanwhile. */
final class StaleSitesClusterSimTest {
  private static final CrdtKey DELETED = counter("catalog/deleted");
  private static final CrdtKey KEPT = counter("catalog/kept");

  /** Nodes remember a dropped tombstone for ten times its retention. */
  private static final long FORGOTTEN_SECONDS = 60;

  private static final Map<String, ?> SHORT_RETENTION =
      Map.of("miso.replication.tombstone-retention", "2 s");

  private static final int HUB = 0;
  private static final int OTHER_HUB = 1;

  @TempDir
  Path exports;

  @Test
  void hubWithAnEmptyDisk_acceptsChildrenOnlyWithTheTombstones_alsoAfterARestart() {
    try (Sites sites = new Sites(SHORT_RETENTION)) {
      sites.start("cloud", "");
      sites.start("cloud", "");
      int stale = sites.start("a", "cloud");
      int informed = sites.start("b", "cloud");
      deleteWhileDown(sites, stale, informed);
      assertThat(sites.replicas(informed)).isEqualTo(1);
      sites.cluster.crash(HUB);
      sites.cluster.crash(OTHER_HUB);
      sites.cluster.replaceDisk(OTHER_HUB);
      sites.cluster.restart(OTHER_HUB);
      sites.cluster.restart(stale);
      sites.advance(30);

      assertThat(sites.objects(informed)).containsExactly("catalog/kept");
      assertThat(sites.status(stale).getUplinkFault()).isNotEmpty();

      partition(sites, HUB, stale);
      partition(sites, HUB, informed);
      sites.cluster.restart(HUB);
      assertNeverReturns(sites, informed, OTHER_HUB);
      assertThat(sites.objects(stale)).containsExactly("catalog/kept");

      sites.cluster.crash(HUB);
      sites.cluster.crash(OTHER_HUB);
      sites.cluster.restart(OTHER_HUB);
      sites.add(stale, KEPT, 1);
      sites.advance(30);
      assertThat(sites.read(informed, KEPT)).isEqualTo(2);
    }
  }

  @Test
  void staleReplicaThatARegionHasDeleted_staysInTheCloud_ifThePrefixIsAddedAgain() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      int region = sites.start("europe", "cloud", "catalog/", "europe/");
      int shop = sites.start("a", "europe", "catalog/");
      sites.run(shop);
      sites.add(HUB, KEPT, 1);
      sites.advance(60);
      restartRegion(sites, region, "europe/");
      sites.delete(region, KEPT);
      sites.advance(120);
      assertThat(sites.replicas(shop)).isZero();

      restartRegion(sites, region, "catalog/", "europe/");

      assertThat(List.of(HUB, region))
          .allSatisfy(node -> assertThat(sites.objects(node)).containsExactly("catalog/kept"));
    }
  }

  private static void restartRegion(Sites sites, int region, String... prefixes) {
    sites.cluster.shutDown(region);
    sites.cluster.restart(
        region,
        Map.of(
            "miso.site.name", "europe",
            "miso.site.uplinks", List.of(SimulatedCluster.addressOf(HUB).toString()),
            "miso.site.prefixes", List.of(prefixes)));
    sites.advance(60);
  }

  @Test
  void hubThatWasDownWhenAFunctionBegan_getsItsTombstonesBeforeAChildDropsThem() {
    try (Sites sites = new Sites(SHORT_RETENTION)) {
      sites.start("cloud", "");
      sites.start("cloud", "");
      int stale = sites.start("a", "cloud");
      int informed = sites.start("b", "cloud");
      sites.advance(10);
      sites.cluster.crash(OTHER_HUB);
      deleteWhileDown(sites, stale, informed);

      sites.cluster.crash(HUB);
      sites.cluster.restart(OTHER_HUB);
      sites.cluster.restart(stale);
      sites.advance(30);

      assertThat(List.of(informed, OTHER_HUB, stale))
          .allSatisfy(node -> assertThat(sites.objects(node)).containsExactly("catalog/kept"));
    }
  }

  @Test
  void hubThatLosesItsDiskWhileItsPeerIsDown_replacesItsFormerId() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      sites.start("cloud", "");
      int shop = sites.start("a", "cloud");
      sites.add(shop, KEPT, 1);
      sites.advance(10);
      sites.cluster.crash(HUB);
      sites.cluster.crash(OTHER_HUB);
      sites.cluster.replaceDisk(OTHER_HUB);

      sites.cluster.restart(HUB);
      sites.cluster.restart(OTHER_HUB);
      sites.advance(20);

      SyncResult result = sites.sync(shop, KEPT, SyncScope.PARENT);
      assertThat(Sites.names(result.acknowledged())).containsExactly("node-0", "node-1");
      assertThat(result.unreachable()).isEmpty();
    }
  }

  @Test
  void onlyHubThatLosesItsDisk_isRefilledByItsChildren() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      sites.add(sites.start("a", "cloud"), KEPT, 1);
      sites.advance(10);

      sites.cluster.crash(HUB);
      sites.cluster.replaceDisk(HUB);
      sites.cluster.restart(HUB);
      sites.advance(20);

      assertThat(sites.objects(HUB)).containsExactly("catalog/kept");
    }
  }

  @Test
  void removedRegion_takesAllSitesBelowItAlong() throws Exception {
    ExpectedLog.of(
        this::returnWithRegion,
        "site 'europe' has been offline",
        "was removed from the cluster",
        "recovered the data");
  }

  private void returnWithRegion() {
    try (Sites sites = new Sites(
        Map.of("miso.peers.forget-after", "2 minutes", "miso.export-dir", exports.toString()))) {
      sites.start("cloud", "");
      int sibling = sites.start("b", "cloud");
      int region = sites.start("europe", "cloud");
      int secondOfRegion = sites.start("europe", "cloud");
      sites.start("north", "europe");
      int shop = sites.start("a", "north");
      sites.run(sibling);
      sites.add(shop, DELETED, 1);
      sites.add(shop, KEPT, 1);
      sites.advance(10);
      partition(sites, HUB, region);
      partition(sites, HUB, secondOfRegion);
      sites.delete(sibling, DELETED);
      sites.add(shop, KEPT, 1);
      sites.advance(15 * 60);
      assertThat(sites.replicas(HUB)).isEqualTo(1);

      sites.cluster.network().heal();
      assertNeverReturns(sites, HUB, sibling);
      sites.advance(120);

      assertThat(IntStream.rangeClosed(HUB, shop))
          .allSatisfy(node -> assertThat(sites.objects(node)).containsExactly("catalog/kept"));
      assertThat(sites.read(sibling, KEPT)).isEqualTo(2);
      sites.add(shop, KEPT, 1);
      sites.advance(3);
      assertThat(sites.read(sibling, KEPT)).isEqualTo(3);
    }
  }

  @Test
  void nodeThatTakesOverASite_keepsTombstonesForTheFormerOne() {
    try (Sites sites = new Sites(SHORT_RETENTION)) {
      sites.start("cloud", "");
      int former = startAndKill(sites);
      int successor = startAlone(sites);
      sites.advance(5);
      sites.delete(successor, DELETED);
      sites.advance(FORGOTTEN_SECONDS);

      sites.cluster.restart(former);

      assertNeverReturns(sites, HUB, successor);
      assertThat(sites.objects(former)).containsExactly("catalog/kept");
    }
  }

  @Test
  void nodeThatTakesOverASiteAndAName_removesTheFormerOneAfterAnHour() throws Exception {
    ExpectedLog.of(
        this::returnAfterReplacement,
        "former node node-1",
        "was removed from the cluster",
        "recovered the data");
  }

  private void returnAfterReplacement() {
    try (Sites sites = new Sites(Map.of("miso.export-dir", exports.toString()))) {
      sites.start("cloud", "");
      int successor = startAndKill(sites);
      sites.cluster.copyDisk(successor, successor + 1);
      sites.cluster.replaceDisk(successor);
      sites.cluster.restart(successor);
      sites.advance(5);
      sites.delete(successor, DELETED);
      sites.advance(55 * 60);
      assertThat(sites.replicas(HUB)).isEqualTo(2);
      sites.advance(20 * 60);
      assertThat(sites.replicas(HUB)).isEqualTo(1);

      int former = startAlone(sites);

      assertNeverReturns(sites, HUB, successor);
      assertThat(sites.objects(former)).containsExactly("catalog/kept");
    }
  }

  @Test
  void replacedNode_staysRemoved_afterASecondReplacement() throws Exception {
    ExpectedLog.of(
        this::returnAfterTwoReplacements,
        "former node node-1",
        "was removed from the cluster",
        "recovered the data");
  }

  private void returnAfterTwoReplacements() {
    try (Sites sites = new Sites(
        Map.of("miso.peers.forget-after", "3 minutes", "miso.export-dir", exports.toString()))) {
      sites.start("cloud", "");
      int first = startAndKill(sites);
      int second = startAlone(sites);
      sites.advance(5);
      sites.delete(second, DELETED);
      sites.advance(8 * 60);
      assertThat(sites.replicas(HUB)).isEqualTo(1);
      sites.cluster.crash(second);
      int third = startAlone(sites);
      sites.advance(5);

      sites.cluster.restart(first);

      assertNeverReturns(sites, HUB, third);
    }
  }

  @Test
  void replacedNodeOfARegion_returns_withoutRemovingTheSitesBelow() throws Exception {
    ExpectedLog.of(this::returnToRegion, "former node node-1", "was removed from the cluster");
  }

  private void returnToRegion() {
    try (Sites sites = new Sites(
        Map.of("miso.peers.forget-after", "3 minutes", "miso.export-dir", exports.toString()))) {
      sites.start("cloud", "");
      int former = sites.start("a", "cloud");
      int shop = former + 1;
      int successor = shop + 1;
      sites.cluster.startNode(
          Map.of("miso.site.name", "b", "miso.site.uplinks", addresses(former, successor)));
      sites.add(shop, KEPT, 1);
      sites.advance(10);
      String shopId = sites.cluster.node(shop).nodeId();
      sites.cluster.crash(former);
      startAlone(sites);
      sites.advance(30);
      assertThat(sites.sync(shop, KEPT, SyncScope.ALL).unreachable()).isEmpty();
      sites.advance(5 * 60);

      partition(sites, former, successor);
      sites.cluster.restart(former);
      sites.advance(30);
      sites.cluster.network().heal();
      sites.cluster.startNode(
          Map.of("miso.site.name", "a", "miso.discovery.seeds", addresses(former, successor)));
      sites.advance(60);

      assertThat(sites.cluster.node(shop).nodeId()).isEqualTo(shopId);
      assertThat(sites.status(shop).getParent().getOnline()).isTrue();
    }
  }

  @Test
  void newHub_doesNotWaitForALostPeerThatIsNoSeed() {
    try (Sites sites = new Sites(Map.of())) {
      int newHub = sites.start("cloud", "");
      int lost = sites.start("cloud", "");
      sites.add(sites.start("a", "cloud"), KEPT, 1);
      sites.advance(10);
      sites.cluster.crash(newHub);
      sites.cluster.replaceDisk(newHub);
      SimulatedNode started = sites.cluster.restart(newHub);
      sites.cluster.network().delay(started, sites.cluster.node(lost), Duration.ofMillis(300));
      sites.cluster.awaitTrue(
          "the hubs have met", () -> started.functions().rows().size() > 1);

      sites.cluster.crash(lost);
      sites.advance(20);

      assertThat(started.functions().ownRow().getHasSiteTombstones()).isFalse();
      assertThat(sites.objects(newHub)).containsExactly("catalog/kept");
    }
  }

  private static List<String> addresses(int... nodes) {
    return IntStream.of(nodes)
        .mapToObj(node -> SimulatedCluster.addressOf(node).toString())
        .toList();
  }

  /** Starts the only node of site a, gives it two counters, and kills it. */
  private static int startAndKill(Sites sites) {
    int node = sites.start("a", "cloud");
    sites.add(node, DELETED, 1);
    sites.add(node, KEPT, 1);
    sites.advance(5);
    sites.cluster.crash(node);
    return node;
  }

  /** Starts a node of site a that has no seeds. */
  private static int startAlone(Sites sites) {
    sites.cluster.startNode(Map.of("miso.site.name", "a", "miso.site.uplinks", addresses(HUB)));
    return sites.cluster.nodes().size() - 1;
  }

  private static void deleteWhileDown(Sites sites, int stale, int informed) {
    sites.run(informed);
    sites.add(stale, DELETED, 1);
    sites.add(stale, KEPT, 1);
    sites.advance(10);
    sites.cluster.crash(stale);
    sites.delete(informed, DELETED);
    sites.advance(FORGOTTEN_SECONDS);
  }

  private static void assertNeverReturns(Sites sites, int... nodes) {
    for (int second = 0; second < 60; second++) {
      sites.advance(1);
      for (int node : nodes) {
        assertThat(sites.objects(node)).doesNotContain("catalog/deleted");
      }
    }
  }

  private static void partition(Sites sites, int one, int other) {
    sites.cluster.network().partition(sites.cluster.node(one), sites.cluster.node(other));
  }
}
