package io.miso.node.operation;

/** Thrown if an operation needs data that the node is still receiving. Nothing was applied. */
public final class CatchingUpException extends UnavailableException {
  private static final long serialVersionUID = 1;

  public CatchingUpException(String message) {
    super(message);
  }
}
