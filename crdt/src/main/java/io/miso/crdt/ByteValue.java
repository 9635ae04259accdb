package io.miso.crdt;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/** An immutable byte string. */
public final class ByteValue implements Value {

  private final byte[] bytes;

  private ByteValue(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns a value with a copy of some bytes of an array. */
  public static ByteValue copyOf(byte[] source, int from, int length) {
    Objects.checkFromIndexSize(from, length, source.length);
    return new ByteValue(Arrays.copyOfRange(source, from, from + length));
  }

  /** Keeps an array that the caller does not use again. */
  static ByteValue owning(byte[] bytes) {
    return new ByteValue(bytes);
  }

  /** Returns the number of bytes. */
  public int length() {
    return bytes.length;
  }

  /** Copies the bytes into an array, from an index on. */
  public void copyTo(byte[] target, int from) {
    System.arraycopy(bytes, 0, target, from, bytes.length);
  }

  /** Returns a copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the bytes without copying them. The caller must not modify them. */
  byte[] shared() {
    return bytes;
  }

  int compareBytes(ByteValue other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public Kind kind() {
    return Kind.BYTES;
  }

  @Override
  public long weight() {
    return 3L + bytes.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteValue that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "0x" + HexFormat.of().formatHex(bytes);
  }
}
