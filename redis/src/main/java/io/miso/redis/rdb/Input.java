package io.miso.redis.rdb;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Untrusted bytes that are read in order. Reading beyond their end throws an {@link RdbException}. */
final class Input {

  private static final int BUFFER_BYTES = 64 * 1024;

  private final @Nullable InputStream source;
  private final byte[] buffer;
  private final Crc64 crc = new Crc64();
  private int index;
  private int end;

  /** The number of the buffer's bytes that the checksum covers. */
  private int checked;

  /** The number of bytes before those in the buffer. */
  private long offset;

  Input(byte[] bytes) {
    this(bytes, bytes.length);
  }

  Input(byte[] bytes, int end) {
    this.source = null;
    this.buffer = bytes;
    this.end = end;
  }

  /** If the source fails, methods throw an {@link UncheckedIOException}. */
  Input(InputStream source) {
    this.source = source;
    this.buffer = new byte[BUFFER_BYTES];
  }

  long position() {
    return offset + index;
  }

  /** Returns the checksum of the bytes before the position. */
  long checksum() {
    crc.update(buffer, checked, index - checked);
    checked = index;
    return crc.getValue();
  }

  boolean hasMore() {
    if (index == end && source != null) {
      refill(source);
    }
    return index < end;
  }

  private void refill(InputStream from) {
    crc.update(buffer, checked, end - checked);
    offset += end;
    index = 0;
    checked = 0;
    try {
      end = from.readNBytes(buffer, 0, buffer.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /** Reads an unsigned byte. */
  int next() {
    requireMore();
    return Byte.toUnsignedInt(buffer[index++]);
  }

  /** Reads bytes. With a stream as the source, the caller must limit their number. */
  byte[] next(long count) {
    if (count < 0 || (source == null && count > end - index)) {
      throw exhausted();
    }
    byte[] bytes = new byte[Math.toIntExact(count)];
    int filled = 0;
    while (filled < bytes.length) {
      int step = available(count - filled);
      System.arraycopy(buffer, index, bytes, filled, step);
      index += step;
      filled += step;
    }
    return bytes;
  }

  void skip(long count) {
    long left = count;
    while (left > 0) {
      int step = available(left);
      index += step;
      left -= step;
    }
  }

  /** Reads a signed little-endian integer of 1 to 8 bytes. */
  long signed(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value >>> Byte.SIZE) | ((long) next() << (Long.SIZE - Byte.SIZE));
    }
    return value >> (Long.SIZE - width * Byte.SIZE);
  }

  /** Reads an unsigned big-endian integer of 1 to 8 bytes. */
  long bigEndian(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value << Byte.SIZE) | next();
    }
    return value;
  }

  /** Reads an unsigned number of up to 64 bits, in the variable-width encoding of lengths. */
  long number() {
    return number(next());
  }

  /** Reads a {@link #number} that must be below 2^63. */
  long length() {
    return length(next());
  }

  /** Like {@link #length()}, if the first byte was read already. */
  long length(int first) {
    long length = number(first);
    if (length < 0) {
      throw RdbException.damaged("a length is out of range");
    }
    return length;
  }

  /** Reads a count, and repeats a step that consumes input. */
  void repeat(Runnable step) {
    for (long left = length(); left > 0; left--) {
      step.run();
    }
  }

  void skipNumbers(int count) {
    for (int i = 0; i < count; i++) {
      number();
    }
  }

  private long number(int first) {
    if (first < Format.LENGTH_14_BITS) {
      return first;
    }
    if (first < Format.LENGTH_32_BITS) {
      return ((long) (first - Format.LENGTH_14_BITS) << Byte.SIZE) | next();
    }
    return switch (first) {
      case Format.LENGTH_32_BITS -> bigEndian(Integer.BYTES);
      case Format.LENGTH_64_BITS -> bigEndian(Long.BYTES);
      default -> throw RdbException.damaged("a length has an unknown encoding");
    };
  }

  /** Returns how many of the wanted bytes are in the buffer; at least one. */
  private int available(long wanted) {
    requireMore();
    return (int) Math.min(wanted, end - index);
  }

  private void requireMore() {
    if (!hasMore()) {
      throw exhausted();
    }
  }

  private RdbException exhausted() {
    return source == null
        ? RdbException.damaged("a value is incomplete")
        : new RdbException("it is truncated, or a length in it is damaged");
  }
}
