package io.miso.redis.rdb;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Writes the numbers and strings of the format. If the target fails, methods throw an {@link UncheckedIOException}. */
record Output(OutputStream target) {

  void put(int oneByte) {
    try {
      target.write(oneByte);
    } catch (IOException e) {
      throw unchecked(e);
    }
  }

  void put(byte[] bytes) {
    try {
      target.write(bytes);
    } catch (IOException e) {
      throw unchecked(e);
    }
  }

  void put(Spool spool) {
    try {
      spool.copyTo(target);
    } catch (IOException e) {
      throw unchecked(e);
    }
  }

  void littleEndian(long value, int width) {
    for (int i = 0; i < width; i++) {
      put((int) (value >>> (i * Byte.SIZE)));
    }
  }

  void bigEndian(long value, int width) {
    for (int i = width - 1; i >= 0; i--) {
      put((int) (value >>> (i * Byte.SIZE)));
    }
  }

  /** Writes an unsigned number in the variable-width encoding of lengths. */
  void number(long value) {
    if (value >>> Integer.SIZE != 0) {
      put(Format.LENGTH_64_BITS);
      bigEndian(value, Long.BYTES);
    } else if (value >= Format.LENGTH_14_BITS << Byte.SIZE) {
      put(Format.LENGTH_32_BITS);
      bigEndian(value, Integer.BYTES);
    } else if (value >= Format.LENGTH_14_BITS) {
      bigEndian((Format.LENGTH_14_BITS << Byte.SIZE) | value, Short.BYTES);
    } else {
      put((int) value);
    }
  }

  void string(byte[] bytes) {
    number(bytes.length);
    put(bytes);
  }

  private static UncheckedIOException unchecked(IOException e) {
    return new UncheckedIOException(e.getMessage(), e);
  }
}
