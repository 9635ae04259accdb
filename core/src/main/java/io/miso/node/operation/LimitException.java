package io.miso.node.operation;

/** Thrown if a configured limit is reached. The message names the limit. */
public class LimitException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public LimitException(String message) {
    super(message, null, false, false);
  }
}
