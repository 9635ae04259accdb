package io.miso.redis.net;

import io.miso.redis.resp.RequestParser;

/** Executes the requests of one {@link Connection}, in order. */
public interface RequestHandler extends RequestParser.Limits {

  /** Returns false while the previous request has no reply yet. The handler must then call {@link Connection#resume} later. */
  boolean isReady();

  /** Returns true if the reply may take indefinitely long, so that a closing connection should not wait for it. */
  boolean isBlocked();

  /** Returns true if another node executes the requests. The handler then closes the connection after the last reply. */
  boolean isRelayed();

  void handle(byte[][] request);

  /**
   * Runs after the requests of each turn.
   *
   * @param isInputOver true if the client sends nothing more
   * @param hasBacklog true if some of its requests are yet to be handled
   */
  void turnEnded(boolean isInputOver, boolean hasBacklog);

  /** Returns the heap usage of all state that the client can grow, such as queued commands and subscriptions. */
  long bufferedBytes();

  /** Runs after the gate of a function with failover has failed. The connection has dropped the held output, and is closing. */
  default void repliesLost() {}

  /** Releases the client's state. The connection calls this once. */
  void closed();
}
