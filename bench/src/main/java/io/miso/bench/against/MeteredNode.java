package io.miso.bench.against;

import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.miso.bench.comparison.LocalNodes;
import io.miso.node.MisoNode;
import io.miso.node.NodeMetrics;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** A node that is measured from time to time. Does what it reads from its standard input, a line each, and prints a line for each. */
public final class MeteredNode {
  /** Precedes the port in the output. */
  static final String LISTENING = "listening on port ";

  /** Counts and times operations from now on. */
  static final String ON = "on";

  /** Does so no more. A node that was measured anew would time each of them at first, and not one in eight. */
  static final String OFF = "off";

  /** Looks at the node anew, and writes its metrics as Prometheus reads them. */
  static final String SCRAPE = "scrape";

  private final MisoNode node;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final NodeMetrics metrics;

  /** Nobody but the node's own package can tell it whom it tells of operations. */
  private final Method observe;

  private final Object observer;

  private MeteredNode(MisoNode node) throws ReflectiveOperationException {
    this.node = node;
    this.metrics = new NodeMetrics(node);
    Field operations = NodeMetrics.class.getDeclaredField("operations");
    operations.setAccessible(true);
    this.observer = operations.get(metrics);
    this.observe = MisoNode.class.getDeclaredMethod(
        "observe", Class.forName("io.miso.node.ObservedOperations$Observer"));
    this.observe.setAccessible(true);
    Stream.of(
            metrics,
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new ProcessorMetrics(),
            new FileDescriptorMetrics())
        .forEach(binder -> binder.bindTo(registry));
  }

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    try (MisoNode node = LocalNodes.startAlone()) {
      MeteredNode metered = new MeteredNode(node);
      BufferedReader commands =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      System.out.println(LISTENING + node.port());
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        metered.obey(line);
        System.out.println("done");
      }
    }
  }

  private void obey(String command) throws ReflectiveOperationException {
    switch (command) {
      case ON -> observe.invoke(node, observer);
      case OFF -> observe.invoke(node, (Object) null);
      case SCRAPE -> {
        metrics.refresh().toCompletableFuture().join();
        if (!registry.scrape().contains("miso_operations_total")) {
          throw new IllegalStateException("operations are not counted");
        }
      }
      default -> throw new IllegalArgumentException("'" + command + "' is not a command");
    }
  }
}
