package io.miso.node.operation;

/**
 * Thrown if a change was applied but the disk cannot be written, so a crash may lose it. The
 * outcome is unknown, and the caller must not repeat the change.
 */
public final class UnsavedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnsavedException(String message) {
    super(message, null, false, false);
  }
}
