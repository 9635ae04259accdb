package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.redisimport.RedisNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A site whose certificate makes one of its Redis databases read-only. */
@Isolated
final class ReadOnlyDatabaseTest {

  @Test
  void flushAllOfEvictedKeys_isRefused_andDeletesNothing(@TempDir Path directory)
      throws IOException {
    String data = directory.resolve("data").toString();
    Path ca = directory.resolve("ca");
    assertThat(CommandResult.of("ca", "new", ca.toString()).status()).isZero();
    assertThat(CommandResult.of("ca", "site", ca.toString(), "shop", "--read", "db1")
            .status())
        .isZero();
    try (RedisNode node = new RedisNode(Map.of("miso.storage.directory", data))) {
      RedisNode.Client redis = node.client("f");
      redis.call("SET", "cart", "tea");
      redis.call("SELECT", "1");
      redis.call("SET", "price", "3");
    }

    try (RedisNode node = new RedisNode(Map.of(
        "miso.storage.directory",
        data,
        "miso.site.name",
        "shop",
        "miso.security.directory",
        ca.resolve("shop").toString(),
        "miso.security.open-to",
        List.of("functions"),
        "miso.security.peer-host",
        "127.0.0.1",
        "miso.security.peer-port",
        0))) {
      RedisNode.Client redis = node.client("f");

      assertThat(redis.call("FLUSHALL"))
          .asString()
          .startsWith("-NOPERM")
          .contains("'db1' read-only");
      assertThat(redis.call("GET", "cart")).isEqualTo("tea");
      assertThat(redis.call("FLUSHDB")).isEqualTo("OK");
      assertThat(redis.call("GET", "cart")).isEqualTo("nil");
    }
  }
}
