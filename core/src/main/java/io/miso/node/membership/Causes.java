package io.miso.node.membership;

import org.jspecify.annotations.Nullable;

/** Describes why a stream failed. */
public final class Causes {
  private Causes() {}

  /** Returns the message of the root cause, which names the network error. */
  public static String describe(@Nullable Throwable cause) {
    if (cause == null) {
      return "the other side closed the stream";
    }
    Throwable innermost = cause;
    for (int depth = 0; innermost.getCause() != null && depth < 20; depth++) {
      innermost = innermost.getCause();
    }
    String message = innermost.getMessage();
    return message == null ? innermost.getClass().getSimpleName() : message;
  }
}
