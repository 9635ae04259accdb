package io.miso.node;

import io.miso.node.endpoint.CallObserver;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.stream.PeerIdentity;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates OpenTelemetry spans for a node: one for each unary gRPC call and HTTP request, in the caller's trace, and
 * one for each replication batch, from sending it until the peer responds. Only users of this class
 * need {@code io.opentelemetry:opentelemetry-api} on the class path. This class is thread-safe.
 */
public final class NodeTracing implements AutoCloseable {
  private static final String SCOPE = "io.miso.node";

  /** The status codes that OpenTelemetry's conventions count as server errors. */
  private static final Set<String> FAULTS = Set.of(
      "UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS");

  private static final int FIRST_SERVER_ERROR = 500;

  private final MisoNode node;

  /** Starts tracing, until this object is closed or the node stops. */
  public NodeTracing(MisoNode node, OpenTelemetry telemetry) {
    this.node = node;
    Tracer tracer = telemetry.getTracer(SCOPE);
    node.observe(new Calls(tracer, telemetry.getPropagators().getTextMapPropagator()));
    node.observe(new Batches(tracer, NodeClock.system()));
    node.atItsEnd(this::close);
  }

  /** Stops tracing. */
  @Override
  public void close() {
    node.observe((CallObserver) null);
    node.observe((PeerEvents.BatchObserver) null);
  }

  private record Calls(Tracer tracer, TextMapPropagator propagator) implements CallObserver {
    private static final TextMapGetter<Function<String, @Nullable String>> HEADERS =
        new TextMapGetter<>() {
          /** Required by older releases of OpenTelemetry. */
          @Override
          @SuppressWarnings("deprecation")
          public Iterable<String> keys(Function<String, @Nullable String> headers) {
            return List.of();
          }

          @Override
          public @Nullable String get(
              @Nullable Function<String, @Nullable String> headers, String name) {
            return Objects.requireNonNull(headers).apply(name);
          }
        };

    @Override
    public Consumer<String> began(String method, Function<String, @Nullable String> headers) {
      Span span = serverSpan(method, headers)
          .setAttribute("rpc.system.name", "grpc")
          .setAttribute("rpc.method", method)
          .startSpan();
      return status -> {
        span.setAttribute("rpc.response.status_code", status);
        if (FAULTS.contains(status)) {
          span.setAttribute("error.type", status).setStatus(StatusCode.ERROR);
        }
        span.end();
      };
    }

    @Override
    public IntConsumer beganHttp(
        String method, @Nullable String route, Function<String, @Nullable String> headers) {
      Span span = serverSpan(route == null ? method : method + " " + route, headers)
          .setAttribute("http.request.method", method)
          .startSpan();
      if (route != null) {
        span.setAttribute("http.route", route);
      }
      return status -> {
        span.setAttribute("http.response.status_code", status);
        if (status >= FIRST_SERVER_ERROR) {
          span.setAttribute("error.type", Integer.toString(status)).setStatus(StatusCode.ERROR);
        }
        span.end();
      };
    }

    private SpanBuilder serverSpan(String name, Function<String, @Nullable String> headers) {
      return tracer
          .spanBuilder(name)
          .setSpanKind(SpanKind.SERVER)
          .setParent(propagator.extract(Context.root(), headers, HEADERS));
    }
  }

  private record Batches(Tracer tracer, NodeClock clock) implements PeerEvents.BatchObserver {
    @Override
    public void answered(PeerIdentity peer, int crdts, long tookMs) {
      long nowMs = clock.millis();
      tracer
          .spanBuilder("miso batch")
          .setSpanKind(SpanKind.CLIENT)
          .setNoParent()
          .setStartTimestamp(nowMs - tookMs, TimeUnit.MILLISECONDS)
          .setAttribute("miso.peer", peer.name())
          .setAttribute("server.address", peer.address().host())
          .setAttribute("server.port", peer.address().port())
          .setAttribute("miso.crdts", crdts)
          .startSpan()
          .end(nowMs, TimeUnit.MILLISECONDS);
    }
  }
}
