package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import java.util.List;

/**
 * A value other than a stream.
 *
 * @param items a string, the elements of a list or set, or alternating names and values of a hash or sorted set; scores are decimal text
 */
public record RdbValue(RedisType type, List<byte[]> items) {

  /** The maximum total size of the items. */
  public static final int MAX_BYTES = 64 * 1024 * 1024;

  /** The maximum number of items. */
  public static final int MAX_ITEMS = 2_000_000;

  /**
   * Decodes a payload.
   *
   * @throws RedisException if it is damaged, exceeds a limit, or has an unsupported encoding
   */
  public static RdbValue decode(byte[] payload) {
    return RdbReader.read(Envelope.open(payload));
  }

  /**
   * Returns the payload, in the plain encodings that Redis 5 and later can read.
   *
   * @throws RedisException if the value exceeds a limit
   */
  public byte[] encode() {
    requireWithinLimits(
        items.size(), items.stream().mapToLong(item -> item.length).sum());
    return Envelope.seal(RdbWriter.write(this));
  }

  static void requireWithinLimits(long items, long bytes) {
    if (items > MAX_ITEMS || bytes > MAX_BYTES) {
      throw new RedisException("ERR a serialized value can have at most " + MAX_ITEMS
          + " strings and " + MAX_BYTES + " bytes");
    }
  }
}
