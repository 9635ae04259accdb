package io.miso.redis.rdb;

/** The input is truncated or damaged, or has an encoding whose end this release cannot find. */
public final class RdbException extends RuntimeException {

  private static final long serialVersionUID = 1;

  RdbException(String reason) {
    super(reason, null, false, false);
  }

  static RdbException damaged(String detail) {
    return new RdbException("it is damaged: " + detail);
  }

  /** Returns a clause in which "it" is the input. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
