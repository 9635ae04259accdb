package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.miso.grpc.node.v1.TriggerSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TriggerReaderTest {
  private static final String KEY = "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  private static NodeSettings read(String more) {
    return NodeSettings.from(NodeEnvironment.of(Map.of(
            "MISO_TRIGGER_SECRET",
            "whsec_" + KEY,
            "MISO_TRIGGERS",
            "sales { function = pos, keys = \"*\", url = \"http://127.0.0.1/\", " + more + " }"))
        .overrides()
        .withFallback(ConfigFactory.load()));
  }

  @Test
  void settings_doNotPrintTheSecret() {
    NodeSettings settings = read("batch = 100");
    assertThat(settings.triggers().definitions().values())
        .extracting(TriggerSpec::getBatch)
        .containsExactly(100);
    assertThat(settings.toString()).doesNotContain(KEY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret = " + KEY,
        "secret = \"" + KEY,
        "url = \"http://me:" + KEY + "@127.0.0.1/\"",
        "url = \"ftp://127.0.0.1/\"",
        "secret-file = whsec_" + KEY,
        "format = " + KEY,
        "format = binary, batch = 2",
        "batch = 0",
        "concurrency = 65",
        "consumes = true",
        "keys = \"\"",
        "function = \"miso:triggers\""
      })
  void invalidDefinition_stopsTheStart_withoutQuotingASecret(String more) {
    assertThatThrownBy(() -> read(more))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageNotContaining(KEY);
  }
}
