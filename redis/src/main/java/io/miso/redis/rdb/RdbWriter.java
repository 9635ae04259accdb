package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Numbers;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encodes one value from its parts, without compression, in encodings that the servers of a {@link Dialect} read. If a spool fails, methods throw an {@code
 * UncheckedIOException}.
 */
public abstract sealed class RdbWriter implements ValueVisitor
    permits RdbWriter.Elements, HashWriter, StreamWriter {

  RdbWriter() {}

  /**
   * Starts a value. The caller must not repeat a member or field, and must give a stream its counters.
   *
   * @param spools is called at most twice
   */
  public static RdbWriter of(RedisType type, Dialect dialect, Supplier<Spool> spools) {
    return switch (type) {
      case STRING -> new Elements(Encoding.STRING, spools.get());
      case LIST -> new Elements(Encoding.LIST, spools.get());
      case SET -> new Elements(Encoding.SET, spools.get());
      case HASH -> new HashWriter(dialect, spools.get(), spools.get());
      case ZSET -> new Elements(Encoding.SORTED_SET, spools.get());
      case STREAM -> new StreamWriter(spools.get(), spools.get());
    };
  }

  /** Returns the encoding of the complete value. */
  abstract Encoding encoding();

  /** Writes the complete value without the code of its encoding. */
  abstract void writeTo(Output out);

  /** A value other than a hash or stream. */
  static final class Elements extends RdbWriter {
    private final Encoding encoding;
    private final Spool spool;
    private final Output elements;
    private long count;

    private Elements(Encoding encoding, Spool spool) {
      this.encoding = encoding;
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
    Encoding encoding() {
      return encoding;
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
