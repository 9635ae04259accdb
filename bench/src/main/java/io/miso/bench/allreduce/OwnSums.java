package io.miso.bench.allreduce;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** No store: each function knows its own part alone. What a job takes with it goes to HTTP and to reading the numbers, and no store can be faster. */
final class OwnSums implements Sums {
  private final Map<String, Long> sums = new ConcurrentHashMap<>();

  @Override
  public void write(String job, String chunk, long partial) {
    sums.merge(job, partial, Long::sum);
  }

  @Override
  public long read(String job) {
    return sums.getOrDefault(job, 0L);
  }
}
