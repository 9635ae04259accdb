package io.miso.node.operation;

/** Thrown if the node cannot perform an operation now. It was applied partly or not at all. */
public class UnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnavailableException(String message) {
    super(message, null, false, false);
  }
}
