package io.miso.node.operation;

/** Thrown if the deadline passed before the operation started. Nothing was applied. */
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
