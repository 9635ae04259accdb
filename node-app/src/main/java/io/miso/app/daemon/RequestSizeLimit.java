package io.miso.app.daemon;

import akka.NotUsed;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Aborts a connection to the management port whose request is too large. Akka HTTP limits only the
 * size and the number of headers, whose product is half a MiB for each connection.
 */
final class RequestSizeLimit {
  /** Requests have no body. This leaves room for a long URI, a token and a browser's cookies. */
  static final int MAX_BYTES = 32 << 10;

  private RequestSizeLimit() {}

  /** Returns the stage for one connection, with responses on top and requests below. */
  static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> create() {
    AtomicLong sinceResponse = new AtomicLong();
    return BidiFlow.fromFlows(
        Flow.of(ByteString.class).map(response -> {
          sinceResponse.set(0);
          return response;
        }),
        Flow.of(ByteString.class).map(request -> {
          if (sinceResponse.addAndGet(request.size()) > MAX_BYTES) {
            throw new IOException("a request is larger than " + MAX_BYTES + " bytes");
          }
          return request;
        }));
  }
}
