package io.miso.bench.redis;

import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.RedisClients;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;

/** Runs {@code redis-benchmark -r 100000}. */
public final class RedisBenchmarkTool {
  private static final int KEYS = 100_000;

  private RedisBenchmarkTool() {}

  /**
   * Fails if the tool receives an error reply.
   *
   * @param requests a multiple of the pipeline's length, so that the server receives exactly that many
   */
  static double requestsPerSecond(int port, String command, int pipeline, int requests)
      throws IOException, InterruptedException {
    return requestsPerSecond(port, command, 50, pipeline, requests);
  }

  /** Like the method above, with another number of clients than 50. */
  public static double requestsPerSecond(
      int port, String command, int clients, int pipeline, int requests)
      throws IOException, InterruptedException {
    String options = String.format(
        Locale.ROOT,
        "redis-benchmark -h 127.0.0.1 -p %d -r %d -c %d -P %d -n %d -t %s --csv",
        port,
        KEYS,
        clients,
        pipeline,
        requests,
        command);
    String output = MeasuredProcess.output(List.of(options.split(" ", -1)));
    return output
        .lines()
        .filter(line -> line.startsWith('"' + command + '"'))
        .map(line -> Double.parseDouble(line.split("\"", -1)[3]))
        .findFirst()
        .orElseThrow(() -> new IOException("redis-benchmark printed no result: " + output));
  }

  /** Returns the sum of the counters that {@code INCR} uses. */
  public static long sumOfCounters(int port) {
    String[] keys = IntStream.range(0, KEYS)
        .mapToObj(key -> String.format(Locale.ROOT, "counter:%012d", key))
        .toArray(String[]::new);
    try (Jedis client = RedisClients.connect("127.0.0.1", port, 60_000)) {
      return client.mget(keys).stream()
          .filter(Objects::nonNull)
          .mapToLong(Long::parseLong)
          .sum();
    }
  }
}
