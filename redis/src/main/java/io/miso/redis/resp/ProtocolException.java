package io.miso.redis.resp;

/** Signals a malformed or oversized request. The server replies with the error and closes the connection. */
public final class ProtocolException extends Exception {

  private static final long serialVersionUID = 1;

  ProtocolException(String problem) {
    super("ERR Protocol error: " + problem, null, false, false);
  }

  public Reply reply() {
    return new Reply.Failure(String.valueOf(getMessage()));
  }
}
