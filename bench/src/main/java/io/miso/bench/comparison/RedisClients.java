package io.miso.bench.comparison;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/** Opens the connections of all experiments to Redis, Valkey and the Redis port. */
public final class RedisClients {
  private RedisClients() {}

  /** Connects with RESP2. With its default settings, Jedis does the same, but logs a warning for each connection. */
  public static Jedis connect(String host, int port, int timeoutMs) {
    return new Jedis(
        host,
        port,
        DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .timeoutMillis(timeoutMs)
            .build());
  }
}
