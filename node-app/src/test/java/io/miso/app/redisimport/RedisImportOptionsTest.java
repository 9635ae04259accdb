package io.miso.app.redisimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class RedisImportOptionsTest {

  @Test
  void target_isOnLoopbackByDefault() {
    assertThat(RedisImportOptions.target(null, Map.of())).hasToString("127.0.0.1:6379");
    assertThat(RedisImportOptions.target(null, Map.of("MISO_REDIS_PORT", "7000")))
        .hasToString("127.0.0.1:7000");
    assertThatThrownBy(() -> RedisImportOptions.target(null, Map.of("MISO_REDIS_PORT", "off")))
        .hasMessageContaining("--to");
  }
}
