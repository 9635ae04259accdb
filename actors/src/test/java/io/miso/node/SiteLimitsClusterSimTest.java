package io.miso.node;

import static io.miso.node.Sites.counter;
import static io.miso.node.Sites.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The objects that cross an uplink, and one child's share of its parent. */
final class SiteLimitsClusterSimTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Test
  void siteWithDatabase1_exchangesNoOtherDatabase() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      List.of("db1", "db10", "db12").forEach(id -> sites.add(cloud, counter(id), 1));
      int shop = sites.start("a", "cloud", "db1", "db12");
      sites.add(shop, counter("db15"), 1);
      sites.advance(3);
      sites.add(cloud, counter("db11"), 1);
      sites.advance(12);

      assertThat(sites.read(shop, counter("db10"))).isZero();
      assertThat(sites.objects(shop)).containsExactly("db1", "db12", "db15");
      assertThat(sites.objects(cloud)).containsExactly("db1", "db10", "db11", "db12");
    }
  }

  @Test
  void waitForOtherSites_ofAnObjectThatStaysInTheSite_reportsTheParentAsMissing() {
    try (Sites sites = new Sites(Map.of())) {
      int cloud = sites.start("cloud", "");
      int gateway = sites.start("a", "cloud", "a/");
      int behind = sites.start("a", "", "a/");
      sites.run(gateway, behind);
      sites.advance(3);
      CrdtKey local = counter("local");

      for (SyncScope scope : List.of(SyncScope.PARENT, SyncScope.ALL)) {
        for (int node : List.of(gateway, behind)) {
          sites.add(node, local, 1);
          SyncResult one = sites.cluster.await(sites.at(node).deliver(local, scope, 1, TIMEOUT));
          assertThat(one.acknowledged()).isEmpty();
          assertThat(names(one.missing())).containsExactly("parent site");
          assertThat(names(sites.sync(node, local, scope).missing()))
              .containsExactly("parent site");
        }
        assertThat(sites.sync(cloud, local, scope).complete()).isTrue();
      }
      assertThat(sites.sync(behind, local, SyncScope.SITE).complete()).isTrue();
    }
  }

  @Test
  void waitForTheParent_onANodeThatHasNotMetItsGateway_isIncomplete() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      int gateway = sites.start("a", "cloud");
      sites
          .cluster
          .network()
          .partition(SimulatedCluster.addressOf(gateway), SimulatedCluster.addressOf(gateway + 1));
      int behind = sites.start("a", "");
      sites.add(behind, counter("sales"), 1);

      assertThat(names(sites.sync(behind, counter("sales"), SyncScope.PARENT).unreachable()))
          .containsExactly("parent site");
    }
  }

  @Test
  void functionsOfAChild_areLimitedOverAllItsNodes_andLeaveTheHubItsOwn() {
    try (Sites sites = new Sites(Map.of("miso.limits.functions", 2))) {
      int cloud = sites.start("cloud", "");
      // Without storage, so that its successor does not take over its functions.
      int first = sites.start("a", "cloud", Map.of("miso.storage.mode", "none"));
      use(sites, first, "a1", "a2");
      sites.cluster.crash(first);

      int second = sites.start("a", "cloud");
      use(sites, second, "a3");
      use(sites, sites.start("b", "cloud"), "b1");
      use(sites, cloud, "own1", "own2");

      assertThat(List.of("a1", "a2", "a3", "b1"))
          .map(sites.cluster.node(cloud)::copies)
          .containsExactly(1, 1, 0, 1);
      assertThat(sites.cluster.await(sites.at(cloud).update(of("own3"), new Update.CounterAdd(1))))
          .isInstanceOf(Outcome.Refused.class);
    }
  }

  @Test
  void childWithManyFunctions_doesNotTakeItsRegionOffline() {
    try (Sites sites = new Sites(Map.of("miso.limits.functions", 4))) {
      int cloud = sites.start("cloud", "");
      sites.start("north", "cloud");
      int greedy = sites.start("a", "north");
      use(sites, greedy, "a1", "a2");
      use(sites, greedy, "a3", "a4");

      use(sites, sites.start("b", "north"), "b1");

      assertThat(List.of("a2", "a3", "b1"))
          .map(sites.cluster.node(cloud)::copies)
          .containsExactly(1, 0, 1);
    }
  }

  @Test
  void siteWithManyUplinks_leavesRoomForOthers_andStillSendsAllItsWrites() {
    try (Sites sites = new Sites(Map.of("miso.site.max-children", 2))) {
      int cloud = sites.start("cloud", "");
      use(sites, sites.start("a", "cloud"), "a1");
      int surplus = sites.start("a", "cloud");
      use(sites, surplus, "a2");

      use(sites, sites.start("b", "cloud"), "b1");

      assertThat(sites.status(surplus).getUplinkFault()).contains("on fewer nodes");
      assertThat(List.of("a1", "a2", "b1"))
          .map(sites.cluster.node(cloud)::copies)
          .containsOnly(1);
    }
  }

  private static void use(Sites sites, int node, String... functions) {
    for (String function : functions) {
      sites.add(node, of(function), 1);
    }
    sites.advance(3);
  }

  private static CrdtKey of(String function) {
    return new CrdtKey(new ObjectKey(function, "object"), "count", CrdtType.PNCOUNTER);
  }
}
