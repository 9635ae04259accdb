package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.TestNodes;
import io.miso.node.site.Prefixes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SiteReaderTest {

  @Test
  void byDefault_aNodeHasNoParent_andWantsAllObjects() {
    NodeSettings.Site site = TestNodes.settings("").site();

    assertThat(site.uplinks()).isEmpty();
    assertThat(site.prefixes()).isEqualTo(Prefixes.ALL);
    assertThat(site.terms().bytesPerSecond()).isZero();
  }

  @Test
  void keysAlone_askForNoObject() {
    assertThat(TestNodes.settings("site.keys = [\"shop:\"]").site().prefixes())
        .isEqualTo(Prefixes.ofKeys(List.of("shop:")));
  }

  @ParameterizedTest
  @CsvSource({
    "site.name = shop 17, MISO_SITE",
    "site.name = \"..\", MISO_SITE",
    "site.uplinks = [\"hub:5002\"], MISO_SITE",
    "site.keys = [\"shop:*\"], MISO_SITE_KEYS",
    "site.uplink.bandwidth = 100 B, MISO_UPLINK_BANDWIDTH",
    "site.uplink.bandwidth = fast, bandwidth",
    "site.uplink.interval = 2 hours, MISO_UPLINK_INTERVAL",
    "site.uplink.timeout = 1 s, site.uplink.timeout"
  })
  void invalidSetting_isNamedInTheError(String setting, String name) {
    assertThatThrownBy(() -> TestNodes.settings(setting))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining(name);
  }
}
