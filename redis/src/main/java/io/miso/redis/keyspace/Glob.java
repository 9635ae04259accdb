package io.miso.redis.keyspace;

import io.miso.node.operation.GlobPattern;
import io.miso.redis.resp.RedisException;

/** A pattern from a Redis client. */
public final class Glob extends GlobPattern {
  private Glob(byte[] pattern, boolean ignoresCase) {
    super(pattern, ignoresCase);
  }

  /**
   * Compiles a pattern.
   *
   * @throws RedisException if the pattern exceeds a limit
   */
  public static Glob of(byte[] pattern) {
    return compile(pattern, false);
  }

  /** Like {@link #of}, but ignores the case of ASCII letters. */
  public static Glob ignoringCase(byte[] pattern) {
    return compile(pattern, true);
  }

  private static Glob compile(byte[] pattern, boolean ignoresCase) {
    try {
      return new Glob(pattern, ignoresCase);
    } catch (IllegalArgumentException e) {
      throw new RedisException("ERR " + e.getMessage());
    }
  }
}
