package io.miso.bench.sites;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.Function;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * The requests of the workload, each one round trip. Each site counts its writes in one key, from
 * which a reader in the other site learns how many of them it sees.
 */
enum Request {
  /** The shop reads an item of the catalogue. */
  LOOKUP(160),
  /** The shop counts a sale. */
  SALE(40),
  /** The cloud replaces an item. */
  UPDATE(20),
  /** The cloud reads the number of sales. */
  TOTAL(20);

  static final int ITEMS = 1_000;
  static final String UPDATES = "catalog:updates";
  static final String SALES = "shop:sales";
  static final String ITEM = "catalog:item:";
  static final String SOLD = "shop:sold:";
  private static final int ITEM_BYTES = 100;

  final int perSecond;

  Request(int perSecond) {
    this.perSecond = perSecond;
  }

  HostAndPort server(Deployment deployment) {
    return switch (this) {
      case LOOKUP -> deployment.shopReads();
      case SALE -> deployment.shopWrites();
      case UPDATE, TOTAL -> deployment.cloud();
    };
  }

  /** Returns the count of writes that the request has read or reached. */
  long send(Jedis connection, int item, SplittableRandom random) {
    return switch (this) {
      case LOOKUP -> Long.parseLong(connection.mget(UPDATES, ITEM + item).get(0));
      case TOTAL -> Long.parseLong(connection.get(SALES));
      case SALE -> counted(connection, SALES, pipeline -> pipeline.incr(SOLD + item));
      case UPDATE -> {
        byte[] value = new byte[ITEM_BYTES];
        random.nextBytes(value);
        yield counted(
            connection,
            UPDATES,
            pipeline -> pipeline.set((ITEM + item).getBytes(StandardCharsets.UTF_8), value));
      }
    };
  }

  private static long counted(
      Jedis connection, String counter, Function<Pipeline, Response<?>> write) {
    Pipeline pipeline = new Pipeline(connection.getConnection());
    Response<?> written = write.apply(pipeline);
    Response<Long> count = pipeline.incr(counter);
    pipeline.sync();
    written.get(); // throws an error reply
    return count.get();
  }
}
