package io.miso.crdt.page;

import java.util.Arrays;

/** Builds a byte string. Not thread-safe. */
public final class ByteWriter {
  private byte[] bytes;
  private int size;

  public ByteWriter(int expectedBytes) {
    bytes = new byte[expectedBytes];
  }

  public ByteWriter putByte(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public ByteWriter putBytes(byte[] source) {
    return putBytes(source, 0, source.length);
  }

  public ByteWriter putBytes(byte[] source, int from, int until) {
    reserve(until - from);
    System.arraycopy(source, from, bytes, size, until - from);
    size += until - from;
    return this;
  }

  /** Writes an unsigned number in groups of seven bits. */
  public ByteWriter putVarint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      putByte((int) rest | 0x80);
    }
    return putByte((int) rest);
  }

  static int varintBytes(int value) {
    return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
  }

  /** Writes the low bytes of a number, the highest one first. */
  public ByteWriter putFixed(long value, int width) {
    reserve(width);
    for (int i = width - 1; i >= 0; i--) {
      bytes[size++] = (byte) (value >>> (Byte.SIZE * i));
    }
    return this;
  }

  private void reserve(int more) {
    if (more > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * size));
    }
  }

  /** Returns the bytes, and ends the use of this writer. */
  public byte[] toArray() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }
}
