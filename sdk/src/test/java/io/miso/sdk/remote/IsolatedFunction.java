package io.miso.sdk.remote;

import io.miso.sdk.Miso;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/** A function as it would be without this module's test class path; loaded by {@link ClassPathWithoutAkkaTest} alone. */
public final class IsolatedFunction {

  /** The new class loader has to load gRPC within this time. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private IsolatedFunction() {}

  /** Reads a counter of the node at a port. */
  public static LongSupplier reader(int port) {
    return () -> {
      try (Miso miso = Miso.builder()
          .environment(Map.of())
          .port(port)
          .function("sums")
          .connectTimeout(PATIENCE)
          .callTimeout(PATIENCE)
          .connect()) {
        return miso.statefulObject().getPNCounter("sum").getValue();
      }
    };
  }
}
