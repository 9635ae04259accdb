package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class RenamedSettingsTest {
  private static final Config DEFAULTS = ConfigFactory.load();

  static Stream<Arguments> names() {
    return Stream.of(
        arguments("connections.most", "connections.max", "7"),
        arguments("sessions.most", "sessions.max", "7"),
        arguments("sessions.unanswered", "sessions.max-in-flight", "7"),
        arguments("peers.max-gone", "peers.max-disconnected", "7"),
        arguments("functions.min-copies", "functions.min-replicas", "7"),
        arguments("functions.idle-after", "functions.evict-after", "7m"),
        arguments("replication.collect-after", "replication.tombstone-retention", "7m"));
  }

  @ParameterizedTest
  @MethodSource("names")
  void formerName_hasTheSameEffect_inFilesPropertiesAndCode(
      String former, String current, String value, @TempDir Path folder) throws IOException {
    NodeSettings expected = read(with(current, value));
    Path file = Files.writeString(folder.resolve("a.conf"), "miso." + former + " = " + value);
    Properties properties = new Properties();
    properties.setProperty("miso." + former, value);

    assertThat(expected).isNotEqualTo(NodeSettings.from(DEFAULTS));
    assertThat(read(with(former, value))).isEqualTo(expected);
    assertThat(read(ConfigFactory.parseFile(file.toFile()))).isEqualTo(expected);
    assertThat(read(ConfigFactory.parseProperties(properties))).isEqualTo(expected);
    assertThat(NodeSettings.from(
            with(former, value).withFallback(DEFAULTS.withoutPath("miso." + current))))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @MethodSource("names")
  void bothNames_mustAgree(String former, String current, String value) {
    assertThat(read(with(former, value).withFallback(with(current, value))))
        .isEqualTo(read(with(current, value)));
    assertThatThrownBy(() -> read(with(former, value).withFallback(with(current, "1" + value))))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContainingAll(current, "Remove " + former);
  }

  @ParameterizedTest
  @MethodSource("names")
  void invalidValue_isReportedUnderTheNameThatTheUserWrote(String former, String current) {
    assertThatThrownBy(() -> read(with(former, "0"))).hasMessageStartingWith(former + " must");
    assertThatThrownBy(() -> read(with(current, "0"))).hasMessageStartingWith(current + " must");
  }

  @Test
  void messagesUseTheCurrentName_andMetricsKeepTheReleasedOne() {
    assertThat(new LimitCounts().refusedBy(Limit.CONNECTIONS))
        .isEqualTo("(setting miso.connections.max)");
    assertThat(Limit.CONNECTIONS.setting()).isEqualTo("miso.connections.most");
    assertThat(Limit.documentedNameOf("miso.connections.most")).isEqualTo("miso.connections.max");
    assertThat(Limit.documentedNameOf("miso.limits.future")).isEqualTo("miso.limits.future");
  }

  private static NodeSettings read(Config overrides) {
    return NodeSettings.from(overrides.withFallback(DEFAULTS));
  }

  private static Config with(String key, String value) {
    return ConfigFactory.parseMap(Map.of("miso." + key, value));
  }
}
