package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsReviewTest {
  private static final String TRIGGER =
      "triggers.definitions.sales { function = pos, keys = sales, url = \"http://localhost/\", secret = whsec_"
          + "eHh4".repeat(8);

  private static Config config(String section) {
    return ConfigFactory.parseString("miso { " + section + " }")
        .withFallback(ConfigFactory.parseResources("reference.conf").withOnlyPath("miso"))
        .resolve();
  }

  private static List<String> warnings(String section) {
    return SettingsReview.warnings(NodeEnvironment.of(Map.of()), config(section));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "sessions.most = 5",
        "replication.interval = 0",
        "replication.intervals.shop = 1s",
        "discovery.seeds.0 = a",
        "dispatcher.type = x"
      })
  void validSettings_causeNoWarning(String section) {
    assertThat(warnings(section)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "triggers.definition.sales.url, triggers.definitions",
    "storage.directroy, storage.directory",
    "seeds, discovery.seeds",
    "nodeName, node-name"
  })
  void unknownSetting_isReportedWithTheNearestName(String typed, String meant) {
    assertThat(warnings(typed + " = hidden"))
        .singleElement()
        .asString()
        .endsWith("did you mean miso." + meant + "?")
        .doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "functions.lease",
        "functions.idle-after",
        "peers.forget-after",
        "engine.warm-up",
        "failover.timeout",
        "replication.intervals.shop"
      })
  void durationWithoutAUnit_isReported(String key) {
    assertThat(warnings(key + " = 30"))
        .singleElement()
        .asString()
        .contains(key, "means 30 milliseconds");
  }

  @Test
  void triggerTimeoutWithoutAUnit_isRefused_unlessItWorksAsMilliseconds() {
    assertThatThrownBy(() -> NodeSettings.from(config(TRIGGER + ", timeout = 30 }")))
        .hasMessageContaining("needs a unit, as in 30s");

    String working = TRIGGER + ", timeout = 5000 }";
    assertThat(NodeSettings.from(config(working)).triggers().definitions().values())
        .allMatch(spec -> spec.getTimeoutMs() == 5000)
        .hasSize(1);
    assertThat(warnings(working)).hasSize(1);
  }

  @Test
  void secretThatBecamePartOfAKey_isNotQuoted() {
    assertThat(warnings("triggers.secret whsec_hidden= x"))
        .singleElement()
        .asString()
        .doesNotContain("hidden");
    for (String section : List.of(
        TRIGGER + ", secret whsec_hidden= x }", "triggers.definitions.secret whsec_hidden= x")) {
      assertThatThrownBy(() -> NodeSettings.from(config(section)))
          .hasMessageNotContaining("hidden");
    }
  }
}
