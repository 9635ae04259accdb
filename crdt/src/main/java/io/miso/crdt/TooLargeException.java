package io.miso.crdt;

/** An operation would need more of a stored collection in the heap at once than fits. It has changed nothing. */
public final class TooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with its advice for the caller. */
  public TooLargeException() {
    this(
        "the operation needs too many elements of this collection at once for the node's heap; use a scan or smaller ranges, or raise -Xmx");
  }

  private TooLargeException(String message) {
    super(message);
  }

  static TooLargeException ofDeletion() {
    return new TooLargeException(
        "cannot delete this collection at once: cancelling the increments of other nodes needs more than a quarter of the node's heap. Remove its elements in parts, or raise -Xmx");
  }
}
