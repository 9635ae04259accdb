package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotaSettingsTest {
  @Test
  void sizes_takeAnyUnit() {
    assertThat(quotas("cache=2GiB, a=b = 500 MB"))
        .isEqualTo(Map.of("cache", 2L << 30, "a=b", 500_000_000L));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cache",
        "=1GB",
        "cache=",
        "cache=500",
        "cache=-1GB",
        "cache=much",
        "cache=1YB",
        "cache=1GB,cache=2GB"
      })
  void invalidList_namesTheVariable(String list) {
    assertThatThrownBy(() -> quotas(list))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining("MISO_QUOTAS");
  }

  private static Map<String, Long> quotas(String list) {
    Config variables =
        NodeEnvironment.of(Map.of("MISO_QUOTAS", list, "MISO_DATA_DIR", "data")).overrides();
    return NodeSettings.from(variables.withFallback(ConfigFactory.defaultReference()))
        .storage()
        .quotas();
  }
}
