package io.miso.node;

import static io.miso.node.Sites.counter;
import static io.miso.node.Sites.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sites of whole nodes: what crosses their uplinks, and when. */
final class SitesClusterSimTest {
  private static final CrdtKey CATALOG = counter("catalog/items");
  private static final CrdtKey OF_A = counter("a/sales");
  private static final CrdtKey OF_B = counter("b/sales");

  private static final int HUB = 0;
  private static final int OTHER_HUB = 1;
  private static final int A = 2;

  /** A node of site a without uplinks. */
  private static final int BEHIND_A = 3;

  private static final int B = 4;

  private static Sites fleet(Map<String, ?> settings) {
    Sites sites = new Sites(settings);
    sites.start("cloud", "");
    sites.start("cloud", "");
    sites.start("a", "cloud", "a/", "catalog/");
    sites.start("a", "");
    sites.start("b", "cloud", "b/", "catalog/");
    sites.advance(3);
    return sites;
  }

  private static Sites runningFleet(Map<String, ?> settings) {
    Sites sites = fleet(settings);
    sites.run(BEHIND_A, B);
    sites.advance(3);
    return sites;
  }

  @Test
  void change_reachesTheOtherSitesWithinThreeIntervals_andOnlyThoseWithItsPrefix() {
    try (Sites sites = runningFleet(Map.of())) {
      sites.add(BEHIND_A, CATALOG, 1);
      sites.add(BEHIND_A, OF_A, 2);
      sites.add(BEHIND_A, counter("local"), 3);
      sites.add(B, OF_B, 4);

      sites.cluster.advance(Duration.ofMillis(600));

      assertThat(sites.objects(B)).containsExactly("b/sales", "catalog/items");
      sites.advance(120);
      assertThat(sites.objects(B)).containsExactly("b/sales", "catalog/items");
      assertThat(sites.objects(A)).containsExactly("a/sales", "catalog/items", "local");
      assertThat(sites.objects(HUB)).containsExactly("a/sales", "b/sales", "catalog/items");
      assertThat(sites.objects(OTHER_HUB)).isEqualTo(sites.objects(HUB));
      assertThat(sites.read(B, OF_A)).isZero();
      assertThat(sites.cluster.node(B).functions().rows()).hasSize(1);
      assertThat(sites.cluster.node(HUB).functions().rows()).hasSize(2);
    }
  }

  @Test
  void firstRead_onANodeWithoutUplinks_fetchesFromTheParent() {
    try (Sites sites = fleet(Map.of())) {
      sites.add(B, CATALOG, 7);
      sites.advance(1);
      sites
          .cluster
          .network()
          .delay(
              sites.cluster.node(sites.parentOf(A)), sites.cluster.node(A), Duration.ofMillis(100));

      assertThat(sites.read(BEHIND_A, CATALOG)).isEqualTo(7);
    }
  }

  @Test
  void sync_waitsForTheSite_theParent_orAll() {
    try (Sites sites = runningFleet(Map.of())) {
      sites.add(BEHIND_A, CATALOG, 1);

      assertThat(names(sites.sync(BEHIND_A, CATALOG, SyncScope.SITE).acknowledged()))
          .containsExactly("node-2");
      assertThat(names(sites.sync(BEHIND_A, CATALOG, SyncScope.PARENT).acknowledged()))
          .containsExactly("node-0", "node-1", "node-2");
      sites.add(BEHIND_A, CATALOG, 1);
      SyncResult all = sites.sync(BEHIND_A, CATALOG, SyncScope.ALL);
      assertThat(all.complete()).isTrue();
      assertThat(names(all.acknowledged())).containsExactly("node-0", "node-1", "node-2", "node-4");
      assertThat(sites.read(B, CATALOG)).isEqualTo(2);

      sites.cluster.crash(B);
      sites.advance(2);
      sites.add(BEHIND_A, OF_A, 1);
      assertThat(names(sites.sync(BEHIND_A, CATALOG, SyncScope.ALL).unreachable()))
          .containsExactly("site b");
      assertThat(sites.sync(BEHIND_A, OF_A, SyncScope.ALL).complete()).isTrue();
    }
  }

  @Test
  void firstWriteOfAFunction_isDeliveredToTheParent() {
    try (Sites sites = fleet(Map.of())) {
      sites.add(BEHIND_A, OF_A, 1);

      SyncResult result = sites.cluster.await(
          sites.at(BEHIND_A).deliver(OF_A, SyncScope.PARENT, 1, Duration.ofSeconds(5)));

      assertThat(result.complete()).isTrue();
      assertThat(names(result.acknowledged())).containsExactly("node-" + sites.parentOf(A));
      assertThat(sites.objects(sites.parentOf(A))).containsExactly("a/sales");
    }
  }

  @Test
  void hubThatFreezes_isReplacedWithinTenSeconds_andNothingIsLost() {
    try (Sites sites = runningFleet(Map.of())) {
      int frozen = sites.parentOf(A);
      sites.cluster.pause(frozen);
      sites.add(BEHIND_A, OF_A, 1);

      sites.advance(10);

      assertThat(sites.objects(1 - frozen)).containsExactly("a/sales");
    }
  }

  @Test
  void changeThatAKilledHubHadAcknowledged_arrivesAtOnce_althoughItsCounterKeepsChanging() {
    try (Sites sites = runningFleet(Map.of())) {
      int killed = sites.parentOf(B);
      int survivor = 1 - killed;
      sites.cluster.network().partition(sites.cluster.node(killed), sites.cluster.node(survivor));
      sites.cluster.network().partition(sites.cluster.node(killed), sites.cluster.node(A));
      sites.add(B, CATALOG, 1_000);
      sites.advance(1);
      sites.cluster.crash(killed);

      for (int i = 0; i < 40; i++) {
        sites.add(survivor, CATALOG, 1);
        sites.cluster.advance(Duration.ofMillis(100));
      }

      assertThat(sites.read(survivor, CATALOG)).isEqualTo(1_040);
    }
  }

  @Test
  void changeThatAFailedGatewayWasToSend_goesUpThroughAnother() {
    try (Sites sites = runningFleet(Map.of())) {
      int second = sites.start("b", "cloud", "b/", "catalog/");
      sites.advance(5);
      sites
          .cluster
          .network()
          .partition(sites.cluster.node(B), sites.cluster.node(sites.parentOf(B)));
      sites.add(B, OF_B, 1);
      sites.advance(1);
      assertThat(sites.objects(second)).containsExactly("b/sales");
      assertThat(sites.objects(HUB)).as("a change goes up only once").isEmpty();

      sites.cluster.crash(B);
      sites.advance(3);

      assertThat(sites.objects(HUB)).containsExactly("b/sales");
    }
  }

  @Test
  void offlineSite_holdsBackOnlyItsOwnTombstones_andBringsNothingBackAtAnotherHub() {
    try (Sites sites = runningFleet(Map.of())) {
      sites.add(BEHIND_A, CATALOG, 1);
      sites.add(BEHIND_A, OF_A, 1);
      sites.advance(2);
      int formerParent = sites.parentOf(B);
      int otherHub = 1 - formerParent;
      sites.cluster.crash(B);

      sites.delete(BEHIND_A, CATALOG);
      sites.delete(BEHIND_A, OF_A);
      sites.advance(15 * 60);

      assertThat(List.of(A, BEHIND_A, HUB, OTHER_HUB))
          .map(sites::replicas)
          .containsExactly(0, 0, 1, 1);
      sites.cluster.crash(formerParent);
      sites.cluster.crash(otherHub);
      sites.cluster.restart(otherHub);
      sites.advance(120);
      sites.cluster.restart(B);
      sites.advance(10);
      assertThat(sites.objects(otherHub)).isEmpty();
      assertThat(sites.objects(B)).isEmpty();

      sites.cluster.restart(formerParent);
      sites.advance(5 * 60);
      assertThat(List.of(A, BEHIND_A, B, HUB, OTHER_HUB)).map(sites::replicas).containsOnly(0);
    }
  }

  @Test
  void expiredCounter_doesNotReturnFromASiteThatMissedItsTtl() {
    try (Sites sites = runningFleet(Map.of())) {
      sites.add(BEHIND_A, CATALOG, 5);
      sites.advance(2);
      sites.cluster.crash(B);

      sites.cluster.await(sites.at(BEHIND_A).update(CATALOG, new Update.Expire(10_000, true)));
      sites.advance(15 * 60);
      sites.cluster.restart(B);
      sites.advance(10);

      List<Integer> all = List.of(A, BEHIND_A, B, HUB, OTHER_HUB);
      assertThat(all).map(sites::objects).containsOnly(Set.of());
      sites.advance(10 * 60);
      assertThat(all).map(sites::replicas).containsOnly(0);
    }
  }

  @Test
  void longInterval_sendsManyChangesOfACounterAsOne() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      int shop = sites.start("a", "cloud", Map.of("miso.site.uplink.interval", "30 s"));
      sites.run(shop);
      sites.add(shop, OF_A, 1);
      sites.advance(3);
      long before = sites.status(shop).getParent().getLinks(0).getStateBytesSent();

      for (int second = 0; second < 20; second++) {
        sites.add(shop, OF_A, 1);
        sites.advance(1);
      }
      sites.advance(40);

      assertThat(sites.status(shop).getParent().getLinks(0).getStateBytesSent() - before)
          .isBetween(1L, 2 * before);
      assertThat(sites.read(cloud, OF_A)).isEqualTo(21);
    }
  }

  @Test
  void newHubThatHasMetNoPeer_holdsTombstonesBack_untilTheOtherHubHasThem() {
    try (Sites sites = new Sites(Map.of("miso.replication.tombstone-retention", "2 s"))) {
      int oldHub = sites.start("cloud", "");
      sites.cluster.crash(oldHub);
      int newHub = sites.start("cloud", "");
      int shop = sites.start("a", "cloud");
      sites.run(shop);
      sites.add(shop, OF_A, 1);
      sites.advance(10);

      sites.delete(shop, OF_A);
      sites.advance(40);

      assertThat(List.of(shop, newHub)).map(sites::replicas).containsOnly(1);
      sites.cluster.restart(oldHub);
      sites.advance(90);
      assertThat(List.of(shop, newHub, oldHub)).map(sites::replicas).containsOnly(0);
    }
  }

  @Test
  void removedSite_takesNewIds_andKeepsItsWritesButNoDeletedValue(@TempDir Path exports)
      throws Exception {
    ExpectedLog.of(
        () -> returnAfterRemoval(exports),
        "site 'a' has been offline",
        "was removed from the cluster",
        "recovered the data");
  }

  private static void returnAfterRemoval(Path exports) {
    try (Sites sites = runningFleet(
        Map.of("miso.peers.forget-after", "2 minutes", "miso.export-dir", exports.toString()))) {
      sites.add(BEHIND_A, CATALOG, 1);
      sites.add(BEHIND_A, OF_A, 1);
      sites.advance(2);
      List<String> ids =
          List.of(sites.cluster.node(A).nodeId(), sites.cluster.node(BEHIND_A).nodeId());
      sites.cluster.network().partition(sites.cluster.node(A), sites.cluster.node(HUB));
      sites.cluster.network().partition(sites.cluster.node(A), sites.cluster.node(OTHER_HUB));
      sites.add(BEHIND_A, OF_A, 1);
      sites.delete(B, CATALOG);
      sites.advance(20 * 60);
      assertThat(sites.status(HUB).getChildren(0).getRemoved()).isTrue();
      assertThat(sites.replicas(HUB)).isEqualTo(1);

      sites.cluster.network().heal();
      sites.advance(120);

      assertThat(ids)
          .doesNotContain(
              sites.cluster.node(A).nodeId(), sites.cluster.node(BEHIND_A).nodeId());
      assertThat(List.of(HUB, A, BEHIND_A))
          .allSatisfy(node -> assertThat(sites.objects(node)).containsExactly("a/sales"));
      assertThat(sites.read(HUB, OF_A)).isEqualTo(2);
      assertThat(sites.status(HUB).getChildren(0).getRemoved()).isFalse();
    }
  }

  @Test
  void region_forwardsBothWays_andTheCloudShowsTheTree() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      sites.start("north", "cloud");
      int shop = sites.start("a", "north", "a/", "catalog/");
      int other = sites.start("b", "cloud", "b/", "catalog/");
      sites.run(shop, other);
      sites.advance(3);

      sites.add(other, CATALOG, 1);
      sites.add(shop, OF_A, 1);

      assertThat(names(sites.sync(other, CATALOG, SyncScope.ALL).acknowledged()))
          .containsExactly("node-0", "node-1", "node-2");
      sites.advance(1);
      assertThat(sites.objects(cloud)).containsExactly("a/sales", "catalog/items");
      sites.cluster.crash(other);
      sites.advance(3);
      List<NeighbourSite> children = sites.status(cloud).getChildrenList();
      assertThat(children).map(NeighbourSite::getName).containsExactly("b", "north");
      assertThat(children).map(NeighbourSite::getBehind).containsExactly(true, false);
      assertThat(children.get(1).getChildren(0).getNodesList()).containsExactly("node-2");
    }
  }

  @Test
  void siteBeyondTheLimit_isToldWhy_andTheOthersStayOnline() {
    try (Sites sites = new Sites(Map.of("miso.site.max-children", 1))) {
      sites.start("cloud", "");
      int first = sites.start("a", "cloud");
      sites.advance(3);

      int second = sites.start("b", "cloud");
      sites.advance(3);

      assertThat(sites.status(second).getUplinkFault()).contains("site.max-children");
      assertThat(sites.status(first).getParent().getOnline()).isTrue();
    }
  }

  @Test
  void newSite_getsItsShareOfManyEvictedReplicas_andThenIdles() {
    try (Sites sites = new Sites(Map.of("miso.functions.evict-after", "1 s"))) {
      int cloud = sites.start("cloud", "");
      for (int i = 0; i < 1_500; i++) {
        sites.add(cloud, counter("abc".charAt(i % 3) + "/" + i % 7, "n" + i), 1);
      }
      sites.advance(30);

      int shop = sites.start(
          "b",
          "cloud",
          Map.of(
              "miso.site.prefixes", List.of("b/"), "miso.site.functions", List.of(Sites.FUNCTION)));
      sites.advance(180);
      assertThat(sites.replicas(shop)).isEqualTo(500);
      PeerStatus before = sites.status(shop).getParent().getLinks(0);
      sites.advance(1_000);

      PeerStatus after = sites.status(shop).getParent().getLinks(0);
      assertThat(after.getFramesSent() - before.getFramesSent())
          .as("heartbeats")
          .isBetween(19L, 21L);
      assertThat(after.getFramesReceived() - before.getFramesReceived()).isBetween(19L, 21L);
    }
  }

  @Test
  void restartedHub_neitherReadsNorSends_whatItsRestartedChildrenHave() {
    try (Sites sites = new Sites(Map.of("miso.functions.evict-after", "1 s"))) {
      sites.start("cloud", "");
      int first = sites.start("a", "cloud", "a/", "catalog/");
      int second = sites.start("b", "cloud", "b/", "catalog/");
      sites.add(first, OF_A, 1);
      sites.add(second, OF_B, 1);
      for (int i = 0; i < 1_000; i++) {
        sites.add(HUB, counter("catalog/" + i % 7, "n" + i), 1);
      }
      sites.advance(60);
      List.of(first, second, HUB).forEach(sites.cluster::crash);
      sites.cluster.restart(HUB);
      AtomicLong reads = new AtomicLong();
      sites.cluster.disk(HUB).tellReads(record -> reads.incrementAndGet());

      sites.cluster.restart(first);
      sites.advance(30);

      sites.cluster.restart(second);
      sites.advance(30);

      assertThat(reads.get()).isLessThan(100);
      assertThat(sites.status(second).getParent().getLinks(0).getStateBytesSent())
          .isZero();
      assertThat(sites.replicas(second)).isEqualTo(1_001);
    }
  }

  @Test
  void hubWithoutUplinks_takesOverAChild_withoutReadingItsEvictedReplicas() {
    try (Sites sites = new Sites(Map.of("miso.functions.evict-after", "1 s"))) {
      sites.start("cloud", "");
      sites.start("cloud", "");
      int shop = sites.start("a", "cloud", "a/", "catalog/");
      for (int i = 0; i < 1_000; i++) {
        sites.add(shop, counter("a/" + i % 7, "n" + i), 1);
      }
      sites.advance(60);
      sites.cluster.crash(OTHER_HUB);
      sites.advance(5);
      sites.cluster.restart(OTHER_HUB);
      sites.advance(5);
      AtomicLong reads = new AtomicLong();
      sites.cluster.disk(OTHER_HUB).tellReads(record -> reads.incrementAndGet());

      sites.cluster.crash(HUB);
      sites.advance(10);

      assertThat(sites.parentOf(shop)).isEqualTo(OTHER_HUB);
      assertThat(reads.get()).isLessThan(100);
    }
  }

  @Test
  void bandwidthLimit_holdsAfterCompression() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      int shop = sites.start("a", "cloud", Map.of("miso.site.uplink.bandwidth", "1 KiB"));
      sites.run(shop);
      sites.advance(2);
      for (int i = 0; i < 3_000; i++) {
        sites.add(shop, counter("a/", "visits-of-page-" + i), 1);
      }

      sites.advance(5);
      PeerStatus early = sites.status(shop).getParent().getLinks(0);
      assertThat(early.getFrameBytesSent())
          .isBetween(4_000L, 8_000L)
          .isLessThan(early.getStateBytesSent());
      sites.cluster.awaitTrue("all arrive", () -> sites.replicas(cloud) == 3_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void peersThatReachOnlyTheirSeed_exchangeChangesThroughIt(boolean seedRunsFunction) {
    try (Sites sites = new Sites(Map.of())) {
      int seed = sites.start("s", "");
      int one = sites.start("s", "");
      sites
          .cluster
          .network()
          .partition(SimulatedCluster.addressOf(one), SimulatedCluster.addressOf(one + 1));
      int other = sites.cluster.nodes().size();
      sites.cluster.startNode(Map.of(
          "miso.site.name",
          "s",
          "miso.discovery.seeds",
          List.of(SimulatedCluster.addressOf(seed).toString())));
      sites.advance(15);
      sites.run(seedRunsFunction ? new int[] {seed, one, other} : new int[] {one, other});
      sites.advance(2);

      sites.add(one, OF_A, 1);
      sites.cluster.advance(Duration.ofMillis(500));
      assertThat(sites.objects(other)).containsExactly("a/sales");

      sites.add(one, OF_A, 1);
      SyncResult result = sites.sync(one, OF_A, SyncScope.SITE);
      assertThat(result.complete()).isTrue();
      assertThat(names(result.acknowledged())).containsExactly("node-0", "node-2");

      sites.delete(one, OF_A);
      sites.advance(120);
      assertThat(List.of(seed, one, other)).map(sites::replicas).containsOnly(0);
    }
  }
}
