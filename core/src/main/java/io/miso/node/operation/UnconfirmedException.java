package io.miso.node.operation;

/** Thrown if a function's primary did not confirm a write. The write may or may not take effect. */
public final class UnconfirmedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnconfirmedException(String message) {
    super(message, null, false, false);
  }
}
