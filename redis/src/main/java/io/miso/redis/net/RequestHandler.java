package io.miso.redis.net;

import io.miso.redis.resp.RequestParser;

/** Executes the requests of one {@link Connection}, in order. */
public interface RequestHandler extends RequestParser.Limits {

  /** Returns false while the previous request has no reply yet. The handler must then call {@link Connection#resume} later. */
  boolean isReady();

  /** Returns true if the reply may take indefinitely long, so that a closing connection should not wait for it. */
  boolean isBlocked();

  void handle(byte[][] request);

  /** Returns the heap usage of all state that the client can grow, such as queued commands and subscriptions. */
  long bufferedBytes();

  /** Releases the client's state. The connection calls this once. */
  void closed();
}
