package io.miso.node.operation;

/** Thrown if too many operations are pending. The caller may retry later. */
public final class BusyException extends LimitException {
  private static final long serialVersionUID = 1;

  public BusyException(String message) {
    super(message);
  }
}
