package io.miso.redis.rdb;

import java.util.Arrays;

/** Untrusted bytes that are read in order. Reading beyond their end throws {@link Format#bad}. */
final class Input {

  private final byte[] bytes;
  private final int end;
  private int position;

  Input(byte[] bytes) {
    this(bytes, bytes.length);
  }

  Input(byte[] bytes, int end) {
    this.bytes = bytes;
    this.end = end;
  }

  int position() {
    return position;
  }

  boolean hasMore() {
    return position < end;
  }

  /** Reads an unsigned byte. */
  int next() {
    return Byte.toUnsignedInt(bytes[skip(1)]);
  }

  byte[] next(long count) {
    int start = skip(count);
    return Arrays.copyOfRange(bytes, start, position);
  }

  /** Reads a signed little-endian integer of 1 to 8 bytes. */
  long signed(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value >>> Byte.SIZE) | ((long) next() << (Long.SIZE - Byte.SIZE));
    }
    return value >> (Long.SIZE - width * Byte.SIZE);
  }

  /** Advances, and returns the position before that. */
  int skip(long count) {
    if (count < 0 || count > end - position) {
      throw Format.bad();
    }
    int start = position;
    position += (int) count;
    return start;
  }
}
