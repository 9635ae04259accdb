package io.miso.node.operation;

/** An operation was come to after the deadline of its call; nothing was applied. */
public final class DeadlinePassedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DeadlinePassedException() {
    super(
        "the deadline passed before the operation started; nothing was applied",
        null,
        false,
        false);
  }
}
