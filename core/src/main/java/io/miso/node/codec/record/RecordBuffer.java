package io.miso.node.codec.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.miso.crdt.ByteValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A growing byte array with the primitives of the protobuf wire format, but without field tags.
 * {@link com.google.protobuf.CodedInputStream} reads them back. Not thread-safe.
 */
public final class RecordBuffer {
  private static final int MAX_VARINT_BYTES = 10;
  private static final long CONTINUATION_BITS = 0x8080_8080_8080_8080L;
  private static final int MAX_ASCII = 0x7F;

  /** For a longer string, the JDK's encoder is faster, although it allocates. */
  private static final int MAX_COPIED_BY_LOOP = 40;

  /** A larger buffer grows by half, to waste less memory. */
  private static final int DOUBLING_BYTES = 1 << 20;

  private byte[] bytes;
  private int size;

  public RecordBuffer(int capacity) {
    bytes = new byte[capacity];
  }

  public int size() {
    return size;
  }

  public RecordBuffer clear() {
    size = 0;
    return this;
  }

  public RecordBuffer putByte(int value) {
    if (size == bytes.length) {
      grow(1);
    }
    bytes[size++] = (byte) value;
    return this;
  }

  /** Most numbers take one byte. Longer ones have their own method, so that the compiler inlines this one. */
  public RecordBuffer putVarint(long value) {
    return (value & ~0x7FL) == 0 ? putByte((int) value) : putLongVarint(value);
  }

  private RecordBuffer putLongVarint(long value) {
    reserve(MAX_VARINT_BYTES);
    int length = CodedOutputStream.computeUInt64SizeNoTag(value);
    long continuations =
        CONTINUATION_BITS >>> (Long.SIZE - Byte.SIZE * Math.min(Long.BYTES, length - 1));
    // All ten bytes are written, and those beyond the length stay outside the content.
    RecordReader.FIXED.set(bytes, size, sevenBitsPerByte(value) | continuations);
    bytes[size + Long.BYTES] = (byte) (value >>> 56);
    bytes[size + Long.BYTES + 1] = 1;
    size += length;
    return this;
  }

  /** Spreads the low 56 bits over eight bytes: into groups of 28, then of 14, then of 7. */
  private static long sevenBitsPerByte(long value) {
    long halves = (value & 0x0000_0000_0FFF_FFFFL) | (value & 0x00FF_FFFF_F000_0000L) << 4;
    long quarters = (halves & 0x0000_3FFF_0000_3FFFL) | (halves & 0x0FFF_C000_0FFF_C000L) << 2;
    return (quarters & 0x007F_007F_007F_007FL) | (quarters & 0x3F80_3F80_3F80_3F80L) << 1;
  }

  public RecordBuffer putSigned(long value) {
    return putVarint(CodedOutputStream.encodeZigZag64(value));
  }

  /** Appends eight bytes, little-endian. */
  public RecordBuffer putFixed(long value) {
    reserve(Long.BYTES);
    RecordReader.FIXED.set(bytes, size, value);
    size += Long.BYTES;
    return this;
  }

  /** Appends eight bytes, big-endian, so that keys sort like unsigned numbers. */
  public RecordBuffer putOrdered(long value) {
    return putFixed(Long.reverseBytes(value));
  }

  public RecordBuffer putRaw(byte[] raw) {
    return putRaw(raw, 0, raw.length);
  }

  /** Appends the bytes of an array from one index up to, but not including, another. */
  public RecordBuffer putRaw(byte[] raw, int from, int to) {
    reserve(to - from);
    System.arraycopy(raw, from, bytes, size, to - from);
    size += to - from;
    return this;
  }

  public RecordBuffer putRaw(RecordBuffer other) {
    reserve(other.size);
    System.arraycopy(other.bytes, 0, bytes, size, other.size);
    size += other.size;
    return this;
  }

  /** Appends the length and the bytes. */
  public RecordBuffer putBytes(byte[] raw) {
    return putVarint(raw.length).putRaw(raw);
  }

  RecordBuffer putBytes(ByteValue value) {
    putVarint(value.length());
    reserve(value.length());
    value.copyTo(bytes, size);
    size += value.length();
    return this;
  }

  /** Appends the length and the UTF-8 bytes. */
  public RecordBuffer putString(String text) {
    int start = size;
    return text.length() <= MAX_COPIED_BY_LOOP
            && putVarint(text.length()).tryPutChars(text, MAX_ASCII)
        ? this
        : truncate(start).putBytes(text.getBytes(UTF_8));
  }

  /** Appends one byte per character. Returns false, and appends nothing, if a character exceeds the maximum, which is one below a power of two. */
  public boolean tryPutChars(String text, int maxChar) {
    int length = text.length();
    reserve(length);
    byte[] target = bytes;
    int start = size;
    int allBits = 0;
    for (int i = 0; i < length; i++) {
      char each = text.charAt(i);
      allBits |= each;
      target[start + i] = (byte) each;
    }
    size = allBits <= maxChar ? start + length : start;
    return allBits <= maxChar;
  }

  private RecordBuffer truncate(int length) {
    size = length;
    return this;
  }

  /** Replaces a byte that was appended. */
  public void setByte(int index, int value) {
    bytes[Objects.checkIndex(index, size)] = (byte) value;
  }

  public RecordBuffer putMessage(MessageLite message) {
    int length = message.getSerializedSize();
    putVarint(length);
    reserve(length);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, size, length));
    } catch (IOException e) {
      throw new AssertionError("a message is longer than its serialized size", e);
    }
    size += length;
    return this;
  }

  public byte[] toArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** Returns the contents of the buffers, which are copied once. */
  public static byte[] concat(List<RecordBuffer> parts) {
    int size = 0;
    for (RecordBuffer part : parts) {
      size = Math.addExact(size, part.size);
    }
    RecordBuffer all = new RecordBuffer(size);
    parts.forEach(all::putRaw);
    return all.bytes;
  }

  /** Makes room for further bytes. */
  public void reserve(int more) {
    if (bytes.length - size < more) {
      grow(more);
    }
  }

  private void grow(int more) {
    bytes = Arrays.copyOf(
        bytes,
        Math.max(
            Math.addExact(size, more), 32 + (size < DOUBLING_BYTES ? 2 * size : size + size / 2)));
  }

  public RecordBuffer putBytes(ByteString raw) {
    putVarint(raw.size()).reserve(raw.size());
    raw.copyTo(bytes, size);
    size += raw.size();
    return this;
  }
}
