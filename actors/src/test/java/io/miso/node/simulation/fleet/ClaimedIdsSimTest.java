package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.NeighbourSite;
import io.miso.node.site.Grant;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A node with one site's certificate uses the id of a node of another site. */
@ExtendWith(QuietLog.class)
final class ClaimedIdsSimTest {
  private static final long MEETING_MS = 5_000;

  private final Site cloud = Site.cloud(1);
  private final Site region = cloud.addChild("region", Grant.ALL, 1, 1, Site.Limit.CERTIFICATE);
  private final Site shop = region.addChild("shop", Grant.ALL, 1, 1, Site.Limit.CERTIFICATE);
  private final Site other = region.addChild("other", Grant.ALL, 2, 1, Site.Limit.CERTIFICATE);
  private final Fleet fleet = new Fleet(cloud, "", new Random(1), Variant.SOUND, false);

  @BeforeEach
  void startTheOwners() {
    fleet.machines.stream().filter(machine -> machine.site != other).forEach(Machine::start);
    fleet.pass(MEETING_MS);
  }

  private static Machine first(Site site) {
    return site.machines.get(0);
  }

  private static FunctionDirectory directory(Site site) {
    return first(site).running().lives().node().directory();
  }

  @Test
  void idOfAnOfflineNode_isRefused_andItsOwnerReturns() {
    first(shop).crash(true);
    fleet.pass(120_000);
    assertThat(directory(region).topology().connections().onlineSites()).containsOnly("..");
    first(other).startAs(first(shop).id());
    fleet.pass(MEETING_MS);
    assertThat(directory(other).topology().uplinkFault()).contains("a node of another site");

    first(shop).start();
    fleet.pass(MEETING_MS);

    assertThat(directory(region).topology().connections().onlineSites()).containsOnly("..", "shop");

    // The refused node has stored a new id.
    first(other).crash(true);
    first(other).start();
    fleet.pass(MEETING_MS);
    assertThat(directory(other).topology().uplinkFault()).isEmpty();
  }

  @Test
  void idOfAnotherSite_isLeftOutOfTheOutline() {
    first(other).start();
    other.machines.get(1).startAs(first(shop).id());
    fleet.pass(MEETING_MS);

    assertThat(directory(other).view().rows()).containsKey(first(shop).id());
    assertThat(directory(region).topology().connections().onlineSites()).contains("other");
    assertThat(directory(region).view().sites().members().sitesOf(first(shop).id()))
        .map(NeighbourSite::key)
        .containsExactly("shop");
  }

  @Test
  void idOfTheRegionsParent_neverEndsTheRegionsUplink() {
    StreamEnd uplink = fleet.network.streams(first(cloud)).get(0);
    first(other).startAs(first(cloud).id());
    fleet.pass(MEETING_MS);
    first(other).crash(true);

    // Longer than the region keeps the queue of a disconnected child.
    fleet.pass(13 * 60_000);

    assertThat(uplink.isClosed()).isFalse();
  }
}
