package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Prints the figures of {@link FleetCost}, and checks how they grow. */
@Tag("long")
@ExtendWith(QuietLog.class)
final class FleetCostSimTest {
  private static final int SITES = Integer.getInteger("miso.sites", 30);
  private static final int SEEDS = Integer.getInteger("miso.cases", 5);
  private static final double TOLERANCE = 0.1;

  /** The headers of gRPC, HTTP/2, TLS 1.3 and TCP/IPv4 with timestamps, and a packet that acknowledges the frame. */
  private static final int OVERHEAD_BYTES = 5 + 9 + 22 + 52 + 52;

  @Test
  void edgeNodesCostTheSameInALargerFleet_andHubsGrowLinearly() {
    List<FleetCost.Figures> fleets = Stream.of(FleetCost.MEASURED_SITES, SITES / 3, SITES)
        .filter(sites -> sites >= FleetCost.MEASURED_SITES)
        .distinct()
        .map(sites -> FleetCost.underLoad(sites, SEEDS))
        .toList();
    System.out.println(
        "| Node | Sites | Nodes | Sent (B/s) | Received (B/s) | Sent on uplinks (B/s) | Received on uplinks (B/s) | Memory (KiB) |");
    System.out.println("|---|---|---|---|---|---|---|---|");
    print("Edge, with uplink", fleets, FleetCost.Figures::edge);
    print("Edge, without uplink", fleets, FleetCost.Figures::behindEdge);
    print("Hub", fleets, FleetCost.Figures::hub);

    assertThat(fleets).hasSizeGreaterThan(1);
    for (int i = 1; i < fleets.size(); i++) {
      for (FleetCost.Figures smaller : fleets.subList(0, i)) {
        assertScales(smaller, fleets.get(i));
      }
    }
  }

  private static void assertScales(FleetCost.Figures smaller, FleetCost.Figures large) {
    assertSame(smaller.edge(), large.edge());
    assertSame(smaller.behindEdge(), large.behindEdge());
    assertThat(large.hub().all())
        .zipSatisfy(
            smaller.hub().all(),
            (more, less) -> assertThat(more / large.sites())
                .as("a hub's cost per site")
                .isLessThan((1 + TOLERANCE) * less / smaller.sites()));
  }

  private static void assertSame(FleetCost.Cost small, FleetCost.Cost large) {
    assertThat(large.all())
        .zipSatisfy(
            small.all(),
            (more, less) ->
                assertThat(more).isBetween((1 - TOLERANCE) * less, (1 + TOLERANCE) * less));
  }

  private static void print(
      String node,
      List<FleetCost.Figures> fleets,
      Function<FleetCost.Figures, FleetCost.Cost> costOf) {
    for (FleetCost.Figures fleet : fleets) {
      FleetCost.Cost cost = costOf.apply(fleet);
      System.out.printf(
          Locale.ROOT,
          "| %s | %d | %d | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
          node,
          fleet.sites(),
          fleet.nodes(),
          cost.sent(),
          cost.received(),
          cost.sentOnUplinks(),
          cost.receivedOnUplinks(),
          cost.memory() / 1024);
    }
  }

  @Test
  void idleUplink_usesAtMostOneMegabyteADay() {
    Traffic.Counts day = new FleetCost(1, 0).idle(Duration.ofDays(1));

    long bytes = day.sentOnUplinks + day.receivedOnUplinks;
    long withHeaders = bytes + OVERHEAD_BYTES * day.framesOnUplinks;
    System.out.printf(
        Locale.ROOT,
        "An idle uplink in a day, both directions: %,d frames, %,d bytes; %,d bytes with an estimated %d bytes of headers per frame%n",
        day.framesOnUplinks,
        bytes,
        withHeaders,
        OVERHEAD_BYTES);
    assertThat(withHeaders).isBetween(1L, 1_000_000L);
  }
}
