package io.miso.node.codec;

/**
 * Thrown for a message that is not the canonical form of any state. Nothing has been joined. The
 * sender, or the process that wrote it to disk, is at fault, and resending the same bytes will not
 * help.
 */
public final class MalformedStateException extends Exception {

  private static final long serialVersionUID = 1L;

  public MalformedStateException(String reason) {
    super(reason);
  }

  public MalformedStateException(IllegalArgumentException reason) {
    super(reason.getMessage(), reason);
  }
}
