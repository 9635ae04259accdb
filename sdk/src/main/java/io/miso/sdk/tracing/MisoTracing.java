package io.miso.sdk.tracing;

import io.miso.sdk.Miso;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.opentelemetry.api.OpenTelemetry;

/** Makes spans of OpenTelemetry ({@code io.opentelemetry:opentelemetry-api}) of what a function asks of its node. */
public final class MisoTracing {
  private static final String SCOPE = "io.miso.sdk";

  private MisoTracing() {}

  /**
   * The same function over the same connection, where each operation, each batch and each {@code sync} is a span in the trace of the thread that calls.
   * They have the names of objects and CRDTs, and no values. Close one of the two.
   *
   * @throws IllegalArgumentException if the SDK did not make it
   */
  public static Miso traced(Miso miso, OpenTelemetry telemetry) {
    if (!(miso instanceof BoundMiso bound)) {
      throw new IllegalArgumentException("miso: expected an instance created by the SDK, not a "
          + miso.getClass().getName());
    }
    return bound.over(binding -> new TracedBinding(binding, telemetry.getTracer(SCOPE)));
  }
}
