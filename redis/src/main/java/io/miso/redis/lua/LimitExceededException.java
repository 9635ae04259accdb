package io.miso.redis.lua;

/** Ends a script that has exceeded a limit. Lua code cannot catch it. */
public final class LimitExceededException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** The kinds of limits. */
  public enum Limit {
    TIME,
    MEMORY,
    DEPTH
  }

  private final Limit limit;

  LimitExceededException(Limit limit, String message) {
    super(message, null, false, false);
    this.limit = limit;
  }

  /** Returns the exception for something that is nested too deeply, such as "function calls". */
  public static LimitExceededException depth(String subject, int max) {
    return new LimitExceededException(
        Limit.DEPTH, "stack overflow: more than " + max + " levels of " + subject);
  }

  public Limit limit() {
    return limit;
  }
}
