package io.miso.redis.rdb;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.CheckedOutputStream;

/** Encodes an RDB file for the servers of a {@link Dialect}. If the target fails, methods throw an {@code UncheckedIOException}. */
public final class RdbFileWriter {

  private final Crc64 crc = new Crc64();
  private final Output out;
  private final Dialect dialect;
  private int selected = -1;

  /** Writes the header. The target should be buffered. */
  public RdbFileWriter(OutputStream target, Dialect dialect) {
    this.dialect = dialect;
    out = new Output(new CheckedOutputStream(target, crc));
    out.put(dialect.header().getBytes(StandardCharsets.US_ASCII));
  }

  public Dialect dialect() {
    return dialect;
  }

  /** Writes the source of a Lua library. */
  public void library(byte[] source) {
    out.put(Format.LIBRARY);
    out.string(source);
  }

  /**
   * Writes a key. Redis refuses a file that has a key twice.
   *
   * @param expiryMs Unix time in milliseconds, or {@link FileVisitor#NO_EXPIRY}
   * @param value has received all its parts
   */
  public void key(int database, byte[] name, long expiryMs, RdbWriter value) {
    if (database != selected) {
      out.put(Format.DATABASE);
      out.number(database);
      selected = database;
    }
    if (expiryMs != FileVisitor.NO_EXPIRY) {
      out.put(Format.EXPIRY_MS);
      out.littleEndian(expiryMs, Long.BYTES);
    }
    out.put(value.encoding().code);
    out.string(name);
    value.writeTo(out);
  }

  /** Records that the file lacks some of the source's data. */
  public void markIncomplete() {
    out.put(Format.PROPERTY);
    out.string(Format.INCOMPLETE.getBytes(StandardCharsets.US_ASCII));
    out.string(new byte[] {'1'});
  }

  /** Writes the end of the file. It neither flushes nor closes the target. */
  public void finish() {
    out.put(Format.END);
    out.littleEndian(crc.getValue(), Long.BYTES);
  }
}
