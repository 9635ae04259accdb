package io.miso.bench.allreduce;

import redis.clients.jedis.UnifiedJedis;

/** One counter, as whoever knows Redis would do it. */
record RedisCounterSums(UnifiedJedis redis) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    redis.incrBy(job, partial);
  }

  @Override
  public long read(String job) {
    return Long.parseLong(redis.get(job));
  }
}
