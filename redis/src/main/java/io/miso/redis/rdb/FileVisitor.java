package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import org.jspecify.annotations.Nullable;

/** Receives the content of a file, in the file's order. */
public interface FileVisitor {

  /** The expiry time of a key without a TTL. */
  long NO_EXPIRY = -1;

  /** Takes the number of the database that the following keys are in. It is 0 before the first call. */
  default void database(long number) {}

  /**
   * Takes a key, and returns the visitor for its value.
   *
   * @param type null if MISO has no such type; the value is then {@linkplain ValueVisitor#unsupported unsupported}
   * @param expiryMs Unix time in milliseconds, or {@link #NO_EXPIRY}
   */
  ValueVisitor key(byte[] name, @Nullable RedisType type, long expiryMs);

  /** Takes the source of a Lua library. */
  default void library(byte[] source) {}

  /** Takes the description of skipped data that is not a key's value. */
  default void skipped(String description) {}

  /** Notes that the file is the base of an append-only file, whose later writes are in other files. */
  default void appendOnlyBase() {}
}
