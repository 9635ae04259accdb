package io.miso.redis.resp;

/** Ends a command with an error reply. As in Redis, earlier changes stay, so a handler must validate before it writes. */
public final class RedisException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /**
   * Creates an error.
   *
   * @param text starts with a code such as {@code ERR}
   */
  public RedisException(String text) {
    super(text, null, false, false);
  }

  public static RedisException syntax() {
    return new RedisException("ERR syntax error");
  }

  public static RedisException wrongType() {
    return new RedisException("WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  public static RedisException notInteger() {
    return new RedisException("ERR value is not an integer or out of range");
  }

  public static RedisException notFloat() {
    return new RedisException("ERR value is not a valid float");
  }

  public static RedisException noSuchKey() {
    return new RedisException("ERR no such key");
  }

  /** Returns the error for a wrong number of arguments. A subcommand is named like {@code client|list}. */
  public static RedisException arity(String command) {
    return new RedisException("ERR wrong number of arguments for '" + command + "' command");
  }

  public Reply reply() {
    return new Reply.Failure(String.valueOf(getMessage()));
  }
}
