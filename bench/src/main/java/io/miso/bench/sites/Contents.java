package io.miso.bench.sites;

import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** Fills a deployment before the run, and checks its data afterwards. */
record Contents(Deployment deployment) {
  private static final int TIMEOUT_MS = 60_000;

  void fill() throws Exception {
    try (Jedis cloud = connect(deployment.cloud())) {
      SplittableRandom random = new SplittableRandom(0);
      cloud.set(Request.SALES, "0");
      for (int item = 0; item < Request.ITEMS; item++) {
        Request.UPDATE.send(cloud, item, random);
      }
    }
    awaitEqualSites();
  }

  /** Fails unless both sites get the same data, with every acknowledged sale and no sale twice. */
  void check(long acknowledgedSales, long sentSales) throws Exception {
    awaitEqualSites();
    try (Jedis cloud = connect(deployment.cloud())) {
      long total = Long.parseLong(cloud.get(Request.SALES));
      Report.require(
          deployment.name() + ": the number of sales",
          total,
          Math.max(acknowledgedSales, Math.min(total, sentSales)));
      long ofItems = cloud.mget(keys(Request.SOLD).toArray(String[]::new)).stream()
          .filter(Objects::nonNull)
          .mapToLong(Long::parseLong)
          .sum();
      Report.require(deployment.name() + ": the sum of the items' sales", ofItems, total);
    }
  }

  private void awaitEqualSites() throws Exception {
    byte[][] keys = Stream.of(
            Stream.of(Request.SALES, Request.UPDATES), keys(Request.ITEM), keys(Request.SOLD))
        .flatMap(each -> each)
        .map(key -> key.getBytes(StandardCharsets.UTF_8))
        .toArray(byte[][]::new);
    try (Jedis cloud = connect(deployment.cloud());
        Jedis shop = connect(deployment.shopReads())) {
      Wait.until(
          "both sites of " + deployment.name() + " have the same data",
          Duration.ofMillis(500),
          () -> Arrays.deepEquals(cloud.mget(keys).toArray(), shop.mget(keys).toArray()));
    }
  }

  private static Stream<String> keys(String prefix) {
    return IntStream.range(0, Request.ITEMS).mapToObj(item -> prefix + item);
  }

  private static Jedis connect(HostAndPort server) {
    return RedisClients.connect(server.getHost(), server.getPort(), TIMEOUT_MS);
  }
}
