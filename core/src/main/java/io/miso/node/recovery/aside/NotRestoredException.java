package io.miso.node.recovery.aside;

/** A value stays set aside. The message gives the operator the reason and the remedy. */
final class NotRestoredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NotRestoredException(String reason) {
    super(reason);
  }

  static NotRestoredException superseded() {
    return new NotRestoredException(
        "a newer write wins over all or part of it. Discard it, or delete the present value and restore it again");
  }
}
