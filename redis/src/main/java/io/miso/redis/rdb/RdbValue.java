package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A whole value, as in the payload of {@code DUMP}.
 *
 * @param items a string, the elements of a list or set, or alternating names and values of a hash or sorted set; scores are decimal text
 * @param stream null unless the value is a stream, which has no items
 * @param fieldExpiriesMs the expiry time of each field of a hash; empty if all are {@link ValueVisitor#PERMANENT}
 */
public record RdbValue(
    RedisType type, List<byte[]> items, @Nullable StreamValue stream, List<Long> fieldExpiriesMs) {

  /** The maximum total size of the strings of a value that is held whole, and of one string in a file. */
  public static final int MAX_BYTES = 64 * 1024 * 1024;

  /** The maximum number of those strings. A stream's groups, consumers and pending entries also count. */
  public static final int MAX_ITEMS = 2_000_000;

  public RdbValue {
    if ((type == RedisType.STREAM) == (stream == null)) {
      throw new IllegalArgumentException("a stream, and no other type, needs a StreamValue");
    }
    if (fieldExpiriesMs.stream().allMatch(timeMs -> timeMs == ValueVisitor.PERMANENT)) {
      fieldExpiriesMs = List.of();
    } else if (type != RedisType.HASH || 2 * fieldExpiriesMs.size() != items.size()) {
      throw new IllegalArgumentException("only a hash has expiry times, one per field");
    }
  }

  /** Creates a value other than a stream. */
  public RdbValue(RedisType type, List<byte[]> items) {
    this(type, items, null, List.of());
  }

  /** Creates a stream. */
  public RdbValue(StreamValue stream) {
    this(RedisType.STREAM, List.of(), stream, List.of());
  }

  /** Returns this hash with an expiry time for each field. */
  public RdbValue withFieldExpiries(List<Long> timesMs) {
    return new RdbValue(type, items, stream, timesMs);
  }

  /**
   * Decodes a payload.
   *
   * @throws RedisException if it is damaged, exceeds a limit, or has data that MISO cannot store
   */
  public static RdbValue decode(byte[] payload) {
    return decode(payload, bytes -> {});
  }

  /** Like {@link #decode(byte[])}. Passes the length of each string to a consumer before it is decoded. */
  public static RdbValue decode(byte[] payload, LongConsumer reserve) {
    Envelope envelope = Envelope.open(payload);
    Input body = envelope.body();
    ValueCollector collector = new ValueCollector(reserve);
    try {
      Encoding encoding = Encoding.of(body.next(), envelope.version());
      new RdbReader(body, collector::admitsString, collector).read(encoding);
      return collector.value(encoding);
    } catch (RdbException e) {
      // Clients compare this text with that of Redis.
      throw new RedisException("ERR Bad data format");
    }
  }

  /**
   * Returns the payload. Redis 5 and later can read it, but a stream needs Redis 7, and a hash with TTLs needs Valkey 9.
   *
   * @throws RedisException if the value exceeds a limit
   */
  public byte[] encode() {
    visit(new ValueLimits());
    boolean hasTtls = !fieldExpiriesMs.isEmpty();
    RdbWriter writer =
        RdbWriter.of(type, hasTtls ? Dialect.VALKEY : Dialect.PORTABLE, Spool::inMemory);
    visit(writer);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.write(writer.encoding().code);
    writer.writeTo(new Output(body));
    int portable = stream == null ? Format.REDIS_5 : Format.REDIS_7;
    return Envelope.seal(body.toByteArray(), hasTtls ? Format.VALKEY_9 : portable);
  }

  /** Gives the parts of this value to a visitor. */
  public void visit(ValueVisitor visitor) {
    int width = type == RedisType.HASH || type == RedisType.ZSET ? 2 : 1;
    for (int i = 0; i < items.size(); i += width) {
      if (type == RedisType.HASH) {
        long expiryMs =
            fieldExpiriesMs.isEmpty() ? ValueVisitor.PERMANENT : fieldExpiriesMs.get(i / 2);
        visitor.field(items.get(i), items.get(i + 1), expiryMs);
      } else {
        visitor.element(items.subList(i, i + width));
      }
    }
    if (stream != null) {
      stream.entries().forEach(visitor::entry);
      visitor.counters(stream.counters());
      stream.groups().forEach(visitor::group);
    }
    visitor.end();
  }
}
