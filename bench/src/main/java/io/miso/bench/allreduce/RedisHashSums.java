package io.miso.bench.allreduce;

import redis.clients.jedis.UnifiedJedis;

/** A hash of partial sums, as in the study. */
record RedisHashSums(UnifiedJedis redis) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    redis.hset(job, chunk, Long.toString(partial));
  }

  @Override
  public long read(String job) {
    return redis.hvals(job).stream().mapToLong(Long::parseLong).sum();
  }
}
