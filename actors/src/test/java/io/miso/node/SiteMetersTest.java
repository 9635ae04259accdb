package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class SiteMetersTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final SiteMeters meters = new SiteMeters();

  private static SiteStatus.Builder cloud(boolean online) {
    SiteStatus.Builder cloud = SiteStatus.newBuilder().setName("cloud");
    for (int i = 0; i < 300; i++) {
      cloud.addChildrenBuilder().setName("shop-" + i).setOnline(online);
    }
    return cloud;
  }

  @Test
  void onlyABoundedNumberOfSitesInTrouble_haveSeries_butAllAreCounted() {
    meters.show(cloud(false).build(), registry);
    assertThat(registry.find("miso.site.offline").gauges()).hasSize(SiteMeters.MAX_NAMED_SITES);
    assertThat(registry.get("miso.sites").tag("state", "offline").gauge().value())
        .isEqualTo(300);

    SiteStatus.Builder back = cloud(true);
    back.getChildrenBuilder(7).setBehind(true);
    meters.show(back.build(), registry);
    assertThat(registry.find("miso.site.offline").gauges()).isEmpty();
    assertThat(registry.get("miso.site.behind").gauges())
        .extracting(gauge -> gauge.getId().getTag("site"))
        .containsExactly("shop-7");

    meters.remove(registry);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void traffic_doesNotFall_whenAnUplinkEndsOrStartsOver() {
    for (long bytes : new long[] {100, 150, 20, 0, 5}) {
      NeighbourSite.Builder parent = NeighbourSite.newBuilder();
      if (bytes > 0) {
        parent.addLinks(PeerStatus.newBuilder().setFrameBytesSent(bytes));
      }
      meters.show(SiteStatus.newBuilder().setParent(parent).build(), registry);
    }

    assertThat(registry.get("miso.uplink.sent").functionCounter().count()).isEqualTo(175);
  }

  @Test
  void eachMeter_isDocumented() throws IOException {
    SiteStatus.Builder region = cloud(false).addUplinks("hub:5001").setUplinkFault("refused");
    region.getParentBuilder().setOnline(true).setBehind(true);
    meters.show(region.build(), registry);

    String document = Files.readString(Path.of("..", "docs", "metrics.md"));
    assertThat(registry.get("miso.uplink.connected").gauge().value()).isZero();
    assertThat(registry.getMeters())
        .allSatisfy(meter -> assertThat(document)
            .containsPattern("`" + meter.getId().getName().replace('.', '_') + ".* "
                + meter.getId().getDescription() + " \\|"));
  }
}
