package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailoverSettingsTest {
  @Test
  void variables_areRead() {
    assertThat(settings(
                "VOTERS=c,a,b FAILOVER=jobs PRIMARY=jobs=b WITNESS=true FAILOVER_ALONE=true FAILOVER_TIMEOUT=5s REQUEUE=jobs")
            .failover())
        .isEqualTo(new NodeSettings.Failover(
            List.of("a", "b", "c"),
            Set.of("jobs"),
            true,
            true,
            Duration.ofSeconds(5),
            Set.of("jobs")));
  }

  @Test
  void witness_canBeNamed() {
    assertThat(settings("VOTERS=a,b,c WITNESS=a").failover().isWitness()).isTrue();
    assertThat(settings("VOTERS=a,b,c WITNESS=c").failover().isWitness()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FAILOVER=jobs | needs failover.voters (MISO_VOTERS)",
        "WITNESS=true | needs failover.voters (MISO_VOTERS)",
        "VOTERS=a,b,c FAILOVER=jobs REQUEUE=mail | may only name functions in failover.functions",
        "WITNESS=1 | must be true, false or a name",
        "VOTERS=a,b,b | different nodes, not 2",
        "VOTERS=a,b,c FAILOVER=jobs SITE=shop UPLINKS=127.0.0.1:1 SITE_FUNCTIONS=jobs | stays within this site",
        "VOTERS=a,b,c FAILOVER=jobs=a | must list names",
        "VOTERS=a,b,c STORAGE_MODE=none | a voter must remember its votes",
        "VOTERS=a,b,c FAILOVER=jobs PRIMARY=jobs=a WITNESS=true | is a witness",
        "VOTERS=b,c,d FAILOVER=jobs PRIMARY=jobs=a STORAGE_MODE=none | has no storage"
      })
  void unsupportedCombination_isRefusedWithItsReason(String variables, String reason) {
    assertThatThrownBy(() -> settings(variables))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining(reason);
  }

  private static NodeSettings settings(String variables) {
    Map<String, String> values =
        new HashMap<>(Map.of("MISO_NODE_NAME", "a", "MISO_DATA_DIR", "data"));
    for (String variable : variables.split(" ", -1)) {
      String[] pair = variable.split("=", 2);
      values.put("MISO_" + pair[0], pair[1]);
    }
    return NodeSettings.from(
        NodeEnvironment.of(values).overrides().withFallback(ConfigFactory.defaultReference()));
  }
}
