package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.TestNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RedisReaderTest {

  @Test
  void portIsOffByDefault_andOnLoopback() {
    NodeSettings.Redis redis = TestNodes.settings("").redis();

    assertThat(redis.port()).isEmpty();
    assertThat(redis.host()).isEqualTo("127.0.0.1");
  }

  @Test
  void automaticClientBuffer_isHalfOfTheTotal_upTo1GiB() {
    assertThat(TestNodes.settings("redis.total-buffer = 8 MiB").redis().clientBufferBytes())
        .isEqualTo(4 << 20);
    assertThat(TestNodes.settings("redis.total-buffer = 8 GiB").redis().clientBufferBytes())
        .isEqualTo(1 << 30);
  }

  @ParameterizedTest
  @CsvSource({
    "redis.port = on, MISO_REDIS_PORT",
    "redis.port = 65536, MISO_REDIS_PORT",
    "redis.tls.key = tls.key, MISO_REDIS_TLS_CERT",
    "redis.client-buffer = 1 KiB, redis.client-buffer",
    "redis.total-buffer = 1 KiB, redis.total-buffer"
  })
  void invalidSetting_isNamedInTheError(String setting, String name) {
    assertThatThrownBy(() -> TestNodes.settings(setting))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining(name);
  }
}
