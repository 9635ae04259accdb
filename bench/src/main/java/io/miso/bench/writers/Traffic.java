package io.miso.bench.writers;

import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Protocol.Command;

/** Generates the requests of one caller. {@code docs/benchmarks/writers.md} describes the workloads. */
final class Traffic {
  static final int KEYS_PER_CART = 20;

  private static final int RECENT_SESSIONS = 500;
  private static final int ITEMS = 20;
  private static final int FEEDS = 1_000;
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final double ZIPF_EXPONENT = 1.01;
  private static final int ZIPF_OFFSET = 10;

  /** Longer than a run waits for its servers to catch up. */
  private static final Duration LONG_TTL = Duration.ofHours(1);

  private final Workload workload;
  private final DataShape data;
  private final boolean isLongLived;
  private final Duration ttl;
  private final SplittableRandom random;
  private final String[] sessions = new String[RECENT_SESSIONS];
  private int logins;
  private @Nullable String missedKey;

  Traffic(Workload workload, DataShape data, long seed) {
    this(workload, data, seed, false);
  }

  private Traffic(Workload workload, DataShape data, long seed, boolean isLongLived) {
    this.workload = workload;
    this.data = data;
    this.isLongLived = isLongLived;
    this.ttl = isLongLived ? LONG_TTL : Duration.ofSeconds(data.ttl());
    this.random = new SplittableRandom(seed);
  }

  /** Returns the requests of a workload that {@linkplain Workload#hasShortTtls has short TTLs}, on separate keys that outlive the run. */
  static Traffic longLived(Workload workload, DataShape data, long seed) {
    return new Traffic(workload, data, seed, true);
  }

  private String expiringKey(String name) {
    return isLongLived ? "kept:" + name : name;
  }

  /** Sends the next request of any workload. */
  void sendRedis(RedisCaller redis) {
    switch (workload) {
      case CACHE -> cache(redis);
      case CARTS -> cart(redis);
      case LEADERBOARD -> leaderboard(redis);
      case FEED -> feed(redis);
      default -> send(redis);
    }
  }

  /** Sends the next request of a workload that also {@linkplain Workload#runsOnSdk runs on the SDK}. */
  void send(Caller caller) {
    switch (workload) {
      case SESSIONS -> session(caller);
      case LIMITER ->
        caller.increment(
            expiringKey("l:" + popularKey() + ":" + System.currentTimeMillis() / WINDOW.toMillis()),
            isLongLived ? ttl : WINDOW.multipliedBy(2));
      case COUNTERS -> caller.increment("n:" + random.nextInt(data.keys()));
      default -> throw new IllegalStateException(workload + " needs the Redis protocol");
    }
  }

  private void session(Caller caller) {
    int percent = random.nextInt(100);
    if (percent < 20 || logins == 0) {
      String key =
          expiringKey("s:" + Long.toString(random.nextLong(Long.MAX_VALUE), Character.MAX_RADIX));
      sessions[logins++ % RECENT_SESSIONS] = key;
      caller.put(key, value(), ttl);
      return;
    }
    String key = sessions[random.nextInt(Math.min(logins, RECENT_SESSIONS))];
    if (percent < 25) {
      caller.delete(key);
    } else if (percent < 40) {
      caller.put(key, value(), ttl);
    } else {
      caller.getAndRenew(key, ttl);
    }
  }

  private void cache(RedisCaller redis) {
    String missed = missedKey;
    missedKey = null;
    if (missed != null) {
      redis.put(missed, value(), ttl);
      return;
    }
    String key = expiringKey("c:" + popularKey());
    if (redis.add(Command.GET, key).send().get(0) == null) {
      missedKey = key;
    }
  }

  private void cart(RedisCaller redis) {
    String key = "h:" + random.nextInt(data.keys() / KEYS_PER_CART);
    int percent = random.nextInt(100);
    if (percent < 45) {
      redis.add(Command.HINCRBY, key, "item" + random.nextInt(ITEMS), 1);
      redis.add(Command.EXPIRE, key, 3_600).send();
    } else if (percent < 50) {
      redis.delete(key);
    } else {
      redis.add(Command.HGETALL, key).send();
    }
  }

  private void leaderboard(RedisCaller redis) {
    if (random.nextInt(100) < 80) {
      String player = "p" + random.nextInt(data.keys());
      redis.add(Command.ZINCRBY, "board", random.nextInt(100), player).send();
    } else {
      redis.add(Command.ZREVRANGE, "board", 0, 9, "WITHSCORES").send();
    }
  }

  private void feed(RedisCaller redis) {
    String key = "f:" + random.nextInt(FEEDS);
    if (random.nextBoolean()) {
      redis.add(Command.LPUSH, key, value()).add(Command.LTRIM, key, 0, 99).send();
    } else {
      redis.add(Command.LRANGE, key, 0, 9).send();
    }
  }

  /** Draws from a Zipf distribution, by inverting the integral of (offset + key) ^ -exponent. */
  private long popularKey() {
    double power = 1 - ZIPF_EXPONENT;
    double first = Math.pow(ZIPF_OFFSET, power);
    double last = Math.pow((double) ZIPF_OFFSET + data.keys(), power);
    return (long) Math.pow(random.nextDouble(last, first), 1 / power) - ZIPF_OFFSET;
  }

  /** Returns random bytes, which no store can compress. */
  private byte[] value() {
    byte[] value = new byte[data.size()];
    random.nextBytes(value);
    return value;
  }
}
