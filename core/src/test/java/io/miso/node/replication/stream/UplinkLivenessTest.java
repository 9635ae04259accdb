package io.miso.node.replication.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class UplinkLivenessTest {
  @Test
  void child_sendsItsHeartbeatInTime_althoughItHasHeardFromTheParent() {
    UplinkTerms terms =
        new UplinkTerms(Duration.ZERO, Duration.ofSeconds(50), Duration.ofSeconds(6), 0, false);
    UplinkLiveness child = new UplinkLiveness(new SiteLink(true, "cloud", Grant.ALL, terms));
    child.opened(1_000);
    child.heard(20_000);

    assertThat(child.tick(50_000)).isFalse();
    assertThat(child.tick(51_000)).isTrue();
  }
}
