package io.miso.app.daemon;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.miso.app.console.Answers;
import io.miso.node.MisoNode;
import io.miso.node.NodeMetrics;
import io.miso.redis.RedisPort;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics} for Prometheus. Measuring starts at the first request, so a node that is
 * never scraped pays nothing.
 */
final class Metrics {
  /** Meters whose names violate Prometheus's conventions. */
  private static final List<String> MISNAMED = List.of("process.cpu.time", "system.cpu.count");

  private final boolean isOpen;
  private volatile @Nullable MisoNode node;
  private final List<MeterBinder> others = new CopyOnWriteArrayList<>();
  private @Nullable Measured measured;

  /** @param isOpen whether the metrics are served without an operator token */
  Metrics(boolean isOpen) {
    this.isOpen = isOpen;
  }

  /** Adds the metrics of the Redis port. Call this before {@link #areOf}. */
  void include(RedisPort port) {
    others.add(new RedisMetrics(port.context().statistics(), port::lostMessages));
  }

  /** Sets the node once it has started. */
  void areOf(MisoNode started) {
    node = started;
  }

  CompletionStage<HttpResponse> answer(HttpRequest request) {
    @Nullable MisoNode started = node;
    if (started == null) {
      return CompletableFuture.completedFuture(
          Answers.text(StatusCodes.SERVICE_UNAVAILABLE, "the node is starting"));
    }
    Optional<HttpResponse> refusal =
        isOpen ? Optional.empty() : Answers.refusalOfOperator(started, request);
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(refusal.get())
        : measured(started).answer();
  }

  private synchronized Measured measured(MisoNode started) {
    if (measured == null) {
      measured = Measured.of(started);
      for (MeterBinder binder : others) {
        binder.bindTo(measured.registry());
      }
    }
    return measured;
  }

  /**
   * Exposes the JVM's own GC counters. Micrometer's binder is notified of each collection, which
   * costs a busy node more than counting all its operations.
   */
  private static void bindCollections(MeterRegistry registry) {
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      FunctionTimer.builder(
              "jvm.gc.pause",
              collector,
              GarbageCollectorMXBean::getCollectionCount,
              GarbageCollectorMXBean::getCollectionTime,
              TimeUnit.MILLISECONDS)
          .description("Number and duration of garbage collections")
          .tag("gc", collector.getName())
          .register(registry);
    }
  }

  private record Measured(NodeMetrics node, PrometheusMeterRegistry registry) {

    /** Starts measuring the node and its JVM. */
    static Measured of(MisoNode node) {
      PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      MISNAMED.forEach(name -> registry.config().meterFilter(MeterFilter.denyNameStartsWith(name)));
      NodeMetrics metrics = new NodeMetrics(node);
      List<MeterBinder> all = List.of(
          metrics,
          Metrics::bindCollections,
          new JvmMemoryMetrics(),
          new JvmThreadMetrics(),
          new ProcessorMetrics(),
          new FileDescriptorMetrics(),
          new UptimeMetrics());
      all.forEach(binder -> binder.bindTo(registry));
      return new Measured(metrics, registry);
    }

    CompletionStage<HttpResponse> answer() {
      return node.refresh()
          .handle((done, failure) -> failure == null
              ? HttpResponse.create().withEntity(ContentTypes.TEXT_PLAIN_UTF8, registry.scrape())
              : Answers.text(StatusCodes.SERVICE_UNAVAILABLE, "the node is shutting down"));
    }
  }
}
