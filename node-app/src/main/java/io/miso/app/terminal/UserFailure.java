package io.miso.app.terminal;

import org.jspecify.annotations.Nullable;

/**
 * Ends a command with a message for the person at the terminal: one line that says what happened and what to do. It is
 * printed without a stack trace and the process exits with 1.
 */
public final class UserFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * A usage error that is detected only after parsing, for example from the node's data. It ends a
   * command like any other usage error.
   */
  public static final class Misuse extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Misuse(String message) {
      super(message);
    }
  }

  public UserFailure(String message) {
    super(message);
  }

  public UserFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Wraps an exception whose message is already written for the user. */
  public static UserFailure from(RuntimeException readable) {
    return new UserFailure(String.valueOf(readable.getMessage()), readable);
  }
}
