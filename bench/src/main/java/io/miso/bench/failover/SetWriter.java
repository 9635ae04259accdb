package io.miso.bench.failover;

import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Adds consecutive numbers to a set, and remembers which of them were acknowledged. It reconnects after any error, and repeats no number. */
final class SetWriter {
  private static final int TIMEOUT_MS = 250;
  private static final long PAUSE_NANOS = 2_000_000;
  private static final long RECONNECT_NANOS = 20_000_000;

  private final String key;
  private final IntSupplier port;
  private final List<String> acknowledged = new ArrayList<>();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final FutureTask<Void> task = new FutureTask<>(this::write, null);
  private volatile long lastSentNanos = System.nanoTime();
  private volatile boolean isStopped;

  SetWriter(String key, IntSupplier port) {
    this.key = key;
    this.port = port;
  }

  void start() {
    new Thread(task, key).start();
  }

  private void write() {
    long number = 0;
    long lastReplyNanos = System.nanoTime();
    while (!isStopped) {
      try (Jedis client = RedisClients.connect(Server.HOST, port.getAsInt(), TIMEOUT_MS)) {
        while (!isStopped) {
          String member = Long.toString(number++);
          long sent = System.nanoTime();
          client.sadd(key, member);
          long now = System.nanoTime();
          acknowledged.add(member);
          longestGapNanos.accumulateAndGet(now - lastReplyNanos, Math::max);
          lastReplyNanos = now;
          lastSentNanos = sent;
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (JedisException unavailable) {
        LockSupport.parkNanos(RECONNECT_NANOS);
      }
    }
  }

  /** Waits until a write that is sent after this call is acknowledged. */
  void awaitWrite() throws Exception {
    long now = System.nanoTime();
    Wait.until(
        "a write is acknowledged",
        Duration.ofMillis(10),
        () -> lastSentNanos - now > 0 || task.isDone());
  }

  /** Returns the longest time between two acknowledgements since the last call. */
  double takeLongestGapMs() {
    return longestGapNanos.getAndSet(0) / 1e6;
  }

  /** Stops writing, and returns the number of acknowledged writes. */
  int stop() throws InterruptedException, ExecutionException {
    isStopped = true;
    task.get();
    return acknowledged.size();
  }

  /** Deletes the set, and returns the number of acknowledged writes that it lacked. */
  long countLostAndDelete(Jedis primary) {
    Set<String> stored = new HashSet<>(primary.smembers(key));
    primary.del(key);
    return acknowledged.stream().filter(member -> !stored.contains(member)).count();
  }
}
