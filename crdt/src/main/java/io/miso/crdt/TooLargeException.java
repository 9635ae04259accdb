package io.miso.crdt;

/** An operation would need more of a stored collection in the heap at once than fits. It has changed nothing. */
public final class TooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with its advice for the caller. */
  public TooLargeException() {
    super(
        "the operation needs too many elements of this collection at once for the node's heap; use a scan or smaller ranges, or raise -Xmx");
  }
}
