package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Redis commands on collections that each exceed a quarter of the daemon's heap, and together all of it. */
@Tag("system")
@Tag("long")
final class LargeCollectionsIT {
  private static final int SIZE = 300;
  private static final String PADDING = "x".repeat(100_000);

  private static final List<String> HOLDING = List.of(
      "SUNION set",
      "SINTER set",
      "SDIFF set",
      "SUNIONSTORE copy set",
      "SPOP set 300",
      "SPOP set 299",
      "SRANDMEMBER set 300",
      "HRANDFIELD hash 300",
      "ZUNION 1 zset",
      "ZINTER 1 zset",
      "ZDIFF 1 zset",
      "ZPOPMIN zset 300",
      "ZRANDMEMBER zset 300",
      "GEOSEARCH zset FROMLONLAT 0 0 BYRADIUS 1 km",
      "XREADGROUP GROUP g c STREAMS log >");

  @TempDir
  private Path directory;

  @Test
  void commandsThatHoldAllElements_areRefused_andTheOthersWork() {
    Map<String, String> variables = Map.of(
        "MISO_STORAGE_MODE",
        "async",
        "MISO_REDIS_PORT",
        "0",
        "_JAVA_OPTIONS",
        "-Xmx112m -XX:MaxNewSize=16m -XX:+ExitOnOutOfMemoryError");
    try (DaemonCluster cluster = DaemonCluster.start(1, directory, variables);
        Jedis redis = connect(cluster.daemon(0).process())) {
      fill(redis);

      for (String command : HOLDING) {
        assertThatThrownBy(() -> call(redis, command), command)
            .hasMessageContaining("too many elements");
      }
      for (String command : List.of("RENAME hash copy", "COPY set copy", "DUMP zset")) {
        assertThatThrownBy(() -> call(redis, command), command)
            .hasMessageMatching(".*(heap|memory).*");
      }
      assertThat(redis.exists("copy")).isFalse();
      assertThat(redis.hkeys("hash")).hasSize(SIZE);
      assertThat(redis.sintercard("set")).isEqualTo(SIZE);
      assertThat(redis.zintercard("zset")).isEqualTo(SIZE);
      for (String scan : List.of("HSCAN hash", "SSCAN set", "ZSCAN zset")) {
        List<?> page = (List<?>) call(redis, scan + " 0 COUNT 1000");
        assertThat((List<?>) page.get(1)).hasSizeBetween(1, SIZE - 1);
      }
      assertThat(redis.zremrangeByRank("zset", 1, -1)).isEqualTo(SIZE - 1);
    }
  }

  private static Jedis connect(MisoProcess daemon) {
    String port = Pattern.compile(", Redis \\S+:(\\d+)")
        .matcher(daemon.output())
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
    return new Jedis("127.0.0.1", Integer.parseInt(port), 60_000);
  }

  private static void fill(Jedis redis) {
    for (int i = 0; i < SIZE; i++) {
      String value = i + PADDING;
      redis.sadd("set", value);
      redis.hset("hash", "f" + i, value);
      redis.geoadd("zset", 0, 0, value);
      call(redis, "XADD log * f " + value);
    }
    call(redis, "XGROUP CREATE log g 0");
  }

  private static Object call(Jedis redis, String command) {
    String[] words = command.split(" ", -1);
    return redis.sendCommand(
        Protocol.Command.valueOf(words[0]), Arrays.copyOfRange(words, 1, words.length));
  }
}
