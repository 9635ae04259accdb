package io.miso.bench.memory;

import io.miso.bench.comparison.Wait;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.Jedis;

/** A client that reads a key again and again, with a pause between the reads, to find out how long a server stalls. */
record WaitProbe(Jedis client, Duration pause) {
  double longestMsDuring(Runnable work) {
    CompletableFuture<Void> running = CompletableFuture.runAsync(work);
    double longestMs = 0;
    do {
      LockSupport.parkNanos(pause.toNanos());
      long start = System.nanoTime();
      client.get("probe");
      longestMs = Math.max(longestMs, Wait.millisSince(start));
    } while (!running.isDone());
    running.join();
    return longestMs;
  }
}
