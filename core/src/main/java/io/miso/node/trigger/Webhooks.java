package io.miso.node.trigger;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Posts requests to receivers. */
@FunctionalInterface
public interface Webhooks {
  /** Writes the same bytes at each call, on any thread. */
  interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  /** A signed request. The timeout applies to the whole exchange. */
  record Request(URI url, Map<String, String> headers, Body body, long length, Duration timeout) {}

  /** Starts a request without blocking. The action runs once, on any thread. */
  void post(Request request, Consumer<Verdict> answered);

  /** Abandons the requests in flight. */
  default void close() {}
}
