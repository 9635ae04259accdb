package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Numbers;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encodes one value from its parts, without compression, in encodings that Redis 7.0 reads. If a spool fails, methods throw an {@code
 * UncheckedIOException}.
 */
public abstract sealed class RdbWriter implements ValueVisitor
    permits RdbWriter.Elements, StreamWriter {

  final Encoding encoding;

  RdbWriter(Encoding encoding) {
    this.encoding = encoding;
  }

  /**
   * Starts a value. The caller must not repeat a member or field, and must give a stream its counters.
   *
   * @param spools is called at most twice
   */
  public static RdbWriter of(RedisType type, Supplier<Spool> spools) {
    return switch (type) {
      case STRING -> new Elements(Encoding.STRING, spools.get());
      case LIST -> new Elements(Encoding.LIST, spools.get());
      case SET -> new Elements(Encoding.SET, spools.get());
      case HASH -> new Elements(Encoding.HASH, spools.get());
      case ZSET -> new Elements(Encoding.SORTED_SET, spools.get());
      case STREAM -> new StreamWriter(spools.get(), spools.get());
    };
  }

  /** Writes the complete value without the code of its encoding. */
  abstract void writeTo(Output out);

  /** A value other than a stream. */
  static final class Elements extends RdbWriter {
    private final Spool spool;
    private final Output elements;
    private long count;

    private Elements(Encoding encoding, Spool spool) {
      super(encoding);
      this.spool = spool;
      this.elements = new Output(spool.stream());
    }

    @Override
    public void element(List<byte[]> strings) {
      if (encoding == Encoding.SORTED_SET) {
        elements.string(strings.get(0));
        elements.littleEndian(
            Double.doubleToLongBits(Numbers.parseDouble(strings.get(1))), Double.BYTES);
      } else {
        strings.forEach(elements::string);
      }
      count++;
    }

    @Override
    void writeTo(Output out) {
      if (encoding != Encoding.STRING) {
        out.number(count);
      }
      out.put(spool);
    }
  }
}
