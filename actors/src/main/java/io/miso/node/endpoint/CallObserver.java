package io.miso.node.endpoint;

import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes the start and end of unary gRPC calls and HTTP requests. It runs on the call's threads, so it must be
 * quick.
 */
public interface CallObserver {
  /**
   * Reports the start of a call.
   *
   * @param method {@code package.Service/Method}, as the client sent it
   * @param headers returns a header's value by its lower-case name, or null if it is absent
   * @return a callback that receives the name of the status, once, when the call ends
   */
  Consumer<String> began(String method, Function<String, @Nullable String> headers);

  /**
   * Reports the start of a request to the HTTP API.
   *
   * @param route the path with its variables in braces; null if no route matches
   * @param headers as for {@link #began}
   * @return a callback that receives the status code, once, when the response starts
   */
  default IntConsumer beganHttp(
      String method, @Nullable String route, Function<String, @Nullable String> headers) {
    return status -> {};
  }
}
