package io.miso.crdt.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Reads the output of a {@link ByteWriter}. It validates nothing, because pages have checksums. Not thread-safe. */
public final class ByteReader {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] bytes;
  private final int end;
  private int position;

  public ByteReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  ByteReader(byte[] bytes, int from, int until) {
    this.bytes = bytes;
    this.position = from;
    this.end = until;
  }

  public int remaining() {
    return end - position;
  }

  /** Reads an unsigned byte. */
  public int readByte() {
    return bytes[position++] & 0xff;
  }

  /** Returns the byte at a distance from the next one, without advancing. */
  byte peekByte(int distance) {
    return bytes[position + distance];
  }

  /** Reads one to eight bytes as a little-endian number, faster than {@link #readFixed} does. */
  long readWord(int width) {
    if (position + Long.BYTES > bytes.length) {
      return Long.reverseBytes(readFixed(width)) >>> (Long.SIZE - Byte.SIZE * width);
    }
    long word = (long) WORDS.get(bytes, position);
    position += width;
    return word & (-1L >>> (Long.SIZE - Byte.SIZE * width));
  }

  public byte[] readBytes(int length) {
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  public byte[] readRest() {
    return readBytes(remaining());
  }

  public String readUtf8(int length) {
    position += length;
    return new String(bytes, position - length, length, UTF_8);
  }

  public long readVarint() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = readByte();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  /** Reads a varint of at most 31 bits. */
  public int readCount() {
    return (int) readVarint();
  }

  public long readFixed(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = value << Byte.SIZE | readByte();
    }
    return value;
  }
}
