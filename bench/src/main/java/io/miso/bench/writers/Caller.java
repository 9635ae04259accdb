package io.miso.bench.writers;

import java.time.Duration;

/** The requests that both the Redis protocol and the SDK run. Each is one blocking round trip, unless the caller pipelines them. */
interface Caller {
  void increment(String key);

  void increment(String key, Duration ttl);

  void put(String key, byte[] value, Duration ttl);

  void getAndRenew(String key, Duration ttl);

  void delete(String key);
}
