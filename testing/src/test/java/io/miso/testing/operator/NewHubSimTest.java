package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.site.SiteOverview;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle shop fails over to a hub that has copied its data from the first one. */
final class NewHubSimTest {
  private static final int KEYS = 500;

  @ParameterizedTest(name = "{0} s after the new hub's start")
  @ValueSource(ints = {20, 120})
  void shop_doesNotReceiveItsDataAgain(int seconds, @TempDir Path directory) {
    try (Fleet fleet = new Fleet(1, directory, Set.of())) {
      Machine first = fleet.start(Site.ROOT);
      Machine second = fleet.start(Site.ROOT);
      second.wipe();
      Machine shop = fleet.start(Site.shop("north", "shared:"));
      IntStream.range(0, KEYS).forEach(key -> first.redis("SET shared:" + key + " " + text(key)));
      fleet.settle();
      long forAllData = receivedBytes(shop);
      second.start();
      fleet.advance(Duration.ofSeconds(seconds));
      first.kill();

      second.redis("SET shared:last 1");
      fleet.settle();

      assertThat(shop.redis("DBSIZE")).isEqualTo(String.valueOf(KEYS + 1));
      assertThat(receivedBytes(shop)).as(fleet.timeline::toString).isLessThan(forAllData / 5);
    }
  }

  /** Returns a text that does not compress well. */
  private static String text(int key) {
    return new UUID(key * 0x9E3779B97F4A7C15L, key * 0xC2B2AE3D27D4EB4FL).toString();
  }

  /** Counts the bytes from the hub that the machine is connected to. */
  private static long receivedBytes(Machine machine) {
    return SiteOverview.connections(machine.status()).stream()
        .filter(hub -> hub.getReachability() == PeerStatus.Reachability.REACHABLE)
        .mapToLong(PeerStatus::getFrameBytesReceived)
        .sum();
  }
}
