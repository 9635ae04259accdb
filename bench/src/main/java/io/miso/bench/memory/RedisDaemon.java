package io.miso.bench.memory;

import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import java.io.IOException;
import java.util.Map;
import redis.clients.jedis.Jedis;

/** A daemon with the default settings and a Redis port. */
record RedisDaemon(MeasuredProcess process, int redisPort) implements AutoCloseable {
  static final int TIMEOUT_MS = 600_000;

  /** @param seeds empty for the first node */
  static RedisDaemon start(String seeds) throws IOException {
    return start(Checkout.workingTree(), seeds);
  }

  static RedisDaemon start(Checkout checkout, String seeds) throws IOException {
    int port = Ports.free();
    Map<String, String> variables =
        Map.of("MISO_REDIS_PORT", Integer.toString(port), "MISO_SEEDS", seeds);
    return new RedisDaemon(
        Daemon.start(new ProcessBuilder(checkout.nodeCommand()), Daemon.directory(), variables),
        port);
  }

  Jedis connect() {
    return new Jedis("127.0.0.1", redisPort, TIMEOUT_MS);
  }

  /** Returns the live heap after a full collection. */
  long heapBytes() throws IOException, InterruptedException {
    // The collector fills some gaps with dead objects instead of compacting them.
    return new JvmMemory(process.pid())
        .heapByClass().entrySet().stream()
            .filter(each -> !each.getKey().contains("jdk.internal.vm.Filler"))
            .mapToLong(Map.Entry::getValue)
            .sum();
  }

  @Override
  public void close() {
    process.close();
  }
}
