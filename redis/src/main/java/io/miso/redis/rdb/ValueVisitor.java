package io.miso.redis.rdb;

import io.miso.redis.keyspace.Database;
import java.util.List;

/** Receives the parts of one value. A stream has its entries first, then its counters, then its groups. */
public interface ValueVisitor {

  /** The expiry time of a field without a TTL. */
  long PERMANENT = Database.NEVER;

  /** Ignores all parts. */
  ValueVisitor NONE = new ValueVisitor() {};

  /** Takes a string, an element of a list or set, or a member and its score as decimal text. */
  default void element(List<byte[]> strings) {}

  /**
   * Takes a field of a hash.
   *
   * @param expiryMs Unix time in milliseconds, or {@link #PERMANENT}
   */
  default void field(byte[] name, byte[] value, long expiryMs) {}

  /** Takes the expiry time, as Unix time in milliseconds, of an earlier field or member. Only KeyDB's files have these, after all other parts. */
  default void memberExpiry(byte[] member, long expiryMs) {}

  default void entry(StreamValue.Entry entry) {}

  default void counters(StreamValue.Counters counters) {}

  default void group(StreamValue.Group group) {}

  /** Takes the reason why MISO cannot store the value. The parts before and after this call are then meaningless. */
  default void unsupported(String reason) {}

  /** Takes the reason why the parts lack a detail of the value. */
  default void inexact(String reason) {}

  /** Notes that no further part follows. */
  default void end() {}
}
