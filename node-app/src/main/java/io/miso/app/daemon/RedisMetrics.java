package io.miso.app.daemon;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.miso.redis.context.Statistics;
import io.miso.redis.context.Statistics.Count;
import java.util.function.LongSupplier;

/** Exports the counters of the Redis port. */
record RedisMetrics(Statistics statistics, LongSupplier lostMessages) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    gauge("clients", "Open connections to the Redis port", statistics.connectedClients)
        .register(registry);
    gauge(
            "blocked.clients",
            "Redis clients that wait in a command such as BLPOP or WAIT",
            statistics.blockedClients)
        .register(registry);
    gauge(
            "buffers",
            "Heap used by the input and output buffers of Redis clients",
            statistics.bufferedBytes)
        .baseUnit("bytes")
        .register(registry);
    counter(
            "connections",
            "Connections that the Redis port has accepted",
            statistics.acceptedConnections)
        .register(registry);
    counter(
            "commands",
            "Executed Redis commands, including those in transactions and scripts",
            statistics.commands)
        .register(registry);
    counter("errors", "Error replies to Redis clients", statistics.errors).register(registry);
    FunctionCounter.builder("miso.redis.lost.messages", this, metrics ->
            (double) metrics.lostMessages().getAsLong())
        .description("Pub/sub messages that a connected peer may have missed")
        .register(registry);
    counter(
            "requeued.elements",
            "Popped list elements that returned to their list, because no client was known to have them",
            statistics.requeuedElements)
        .register(registry);
    refusals("connections", statistics.rejectedConnections).register(registry);
    refusals("buffers", statistics.evictedClients).register(registry);
  }

  private static Gauge.Builder<Count> gauge(String name, String description, Count count) {
    return Gauge.builder("miso.redis." + name, count, Count::get).description(description);
  }

  private static FunctionCounter.Builder<Count> counter(
      String name, String description, Count count) {
    return FunctionCounter.builder("miso.redis." + name, count, Count::get)
        .description(description);
  }

  private static FunctionCounter.Builder<Count> refusals(String limit, Count count) {
    return counter(
            "refusals",
            "Redis clients that were refused or disconnected because of a limit on connections or buffers",
            count)
        .tag("limit", limit);
  }
}
