package io.miso.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.Fleets;
import io.miso.app.terminal.JsonLine;
import io.miso.grpc.node.v1.FunctionTraffic;
import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SiteLinesTest {
  private static StatusResponse status(SiteStatus site) {
    return StatusResponse.newBuilder().setSite(site).build();
  }

  private static List<String> squeezed(List<String> lines) {
    return lines.stream().map(line -> line.strip().replaceAll(" +", " ")).toList();
  }

  @Test
  void nodeWithoutASite_mentionsNone() {
    StatusResponse plain = StatusResponse.getDefaultInstance();

    assertThat(new StatusPage(plain).lines()).noneMatch(line -> line.contains("site"));
    assertThat(new TopPage(plain, plain).lines()).noneMatch(line -> line.contains("SITE"));
    assertThat(new StatusObject(plain).all()).doesNotContainKey("site");
  }

  @Test
  void manySites_areSummarised_withThoseThatNeedAttentionFirst() {
    StatusResponse cloud = status(Fleets.cloud());

    assertThat(squeezed(new StatusPage(cloud).lines()))
        .hasSizeLessThan(40)
        .contains("site cloud", "and 280 more; --json lists all")
        .containsSequence(
            "other sites (300 sites below this one: 1 offline, 1 behind, 298 online)",
            "SITE STATE BYTES SENT RECEIVED UNACKNOWLEDGED OLDEST NODES PREFIXES",
            "shop-299 offline for 1 min 30 s - - - - shop-299-till (all)",
            "shop-298 behind 100 50 7 12.0 s shop-298-till (all)",
            "shop-000 online 100 50 0 - shop-000-till (all)");
    assertThat(squeezed(new TopPage(cloud, cloud).lines()))
        .hasSizeLessThan(20)
        .containsSequence("- - offline for 1 min 30 s shop-299", "7 12.0 s behind shop-298");
    assertThat(JsonLine.of(new StatusObject(cloud).all()))
        .contains(
            "{\"name\":\"shop-299\",\"path\":\"shop-299\",\"relation\":\"child\",\"state\":\"offline\"",
            "\"name\":\"shop-297\"");
  }

  @Test
  void sitesBelowAChild_haveAPath_andNoStateIfTheChildIsOffline() {
    NeighbourSite.Builder shop = NeighbourSite.newBuilder().setName("a\nb").setOnline(true);
    SiteStatus tree = SiteStatus.newBuilder()
        .addChildren(Fleets.online("north").addChildren(shop))
        .addChildren(Fleets.online("north-2").addChildren(shop.clone().setOnline(false)))
        .addChildren(Fleets.offline("south").addChildren(shop))
        .addChildren(Fleets.offline("west").setRemoved(true))
        .build();

    assertThat(squeezed(new StatusPage(status(tree)).lines()))
        .contains("site (default)")
        .map(line -> line.replaceFirst("^(\\S+ \\S+).*", "$1"))
        .containsSequence(
            "north-2/a\\nb offline",
            "south offline",
            "west removed",
            "north online",
            "north/a\\nb online",
            "north-2 online",
            "south/a\\nb unknown");
  }

  @Test
  void nodeWithoutAnUplink_saysWhy() {
    assertThat(squeezed(new StatusPage(status(Fleets.offlineShop())).lines()))
        .contains(
            "site shop-299, NO UPLINK (hub-1:5001: connection refused)",
            "cloud (parent) offline for 1 min 30 s - - - - - (all)");
  }

  @Test
  void trafficOfAFunction_includesTheUplinks() {
    NeighbourSite.Builder parent = Fleets.online("cloud");
    parent
        .getLinksBuilder(0)
        .addTraffic(FunctionTraffic.newBuilder().setFunction("f").setStatesSent(3));

    assertThat(
            FunctionStates.of(status(SiteStatus.newBuilder().setParent(parent).build())))
        .containsEntry("f", new FunctionStates(3, 0, 0));
  }

  @Test
  void parentThatWasNotReachedSinceTheStart_hasAnUpperBound() {
    StatusResponse shop = status(SiteStatus.newBuilder()
        .setParent(NeighbourSite.newBuilder().setName("cloud").setUnconfirmed(2))
        .build());

    assertThat(squeezed(new TopPage(shop, shop).lines())).contains("<=2 - offline cloud (parent)");
  }
}
