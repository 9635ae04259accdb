package io.miso.sdk.tracing;

import io.miso.sdk.Miso;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.opentelemetry.api.OpenTelemetry;

/**
 * Traces a function's operations with OpenTelemetry. Requires
 * {@code io.opentelemetry:opentelemetry-api}.
 */
public final class MisoTracing {
  private static final String SCOPE = "io.miso.sdk";

  private MisoTracing() {}

  /**
   * Returns a view of the same function and connection that records each operation, batch and
   * {@code sync} as a span in the calling thread's trace. Spans contain the names of objects and
   * CRDTs, but no values. Closing either instance closes both.
   *
   * @throws IllegalArgumentException if {@code miso} was not created by the SDK
   */
  public static Miso traced(Miso miso, OpenTelemetry telemetry) {
    if (!(miso instanceof BoundMiso bound)) {
      throw new IllegalArgumentException("miso: expected an instance created by the SDK, not a "
          + miso.getClass().getName());
    }
    return bound.over(binding -> new TracedBinding(binding, telemetry.getTracer(SCOPE)));
  }
}
