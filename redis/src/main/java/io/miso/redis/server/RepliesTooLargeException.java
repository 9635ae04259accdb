package io.miso.redis.server;

/** Discards a transaction whose replies would not fit into the client's output buffer. */
final class RepliesTooLargeException extends RuntimeException {

  private static final long serialVersionUID = 1;

  RepliesTooLargeException() {
    super(
        "EXECABORT Transaction discarded because of: its replies are too large (setting miso.redis.client-buffer)",
        null,
        false,
        false);
  }
}
