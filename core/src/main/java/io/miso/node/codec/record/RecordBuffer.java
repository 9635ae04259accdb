package io.miso.node.codec.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.miso.crdt.ByteValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * A growing byte array with the primitives of the protobuf wire format, but without field tags.
 * {@link com.google.protobuf.CodedInputStream} reads them back. Not thread-safe.
 */
public final class RecordBuffer {
  private static final int MAX_VARINT_BYTES = 10;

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
    reserve(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public RecordBuffer putVarint(long value) {
    reserve(MAX_VARINT_BYTES);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
    return this;
  }

  public RecordBuffer putSigned(long value) {
    return putVarint(CodedOutputStream.encodeZigZag64(value));
  }

  /** Appends eight bytes, little-endian. */
  public RecordBuffer putFixed(long value) {
    reserve(Long.BYTES);
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      bytes[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Appends eight bytes, big-endian, so that keys sort like unsigned numbers. */
  public RecordBuffer putOrdered(long value) {
    return putFixed(Long.reverseBytes(value));
  }

  public RecordBuffer putRaw(byte[] raw) {
    return putRaw(raw, 0);
  }

  /** Appends the bytes of an array, starting at index {@code from}. */
  RecordBuffer putRaw(byte[] raw, int from) {
    int length = raw.length - from;
    reserve(length);
    System.arraycopy(raw, from, bytes, size, length);
    size += length;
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

  public RecordBuffer putString(String text) {
    return putBytes(text.getBytes(UTF_8));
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

  /** Returns the contents of this buffer and another one. */
  byte[] toArrayWith(RecordBuffer next) {
    byte[] both = Arrays.copyOf(bytes, Math.addExact(size, next.size));
    System.arraycopy(next.bytes, 0, both, size, next.size);
    return both;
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
      bytes = Arrays.copyOf(
          bytes,
          Math.max(
              Math.addExact(size, more),
              32 + (size < DOUBLING_BYTES ? 2 * size : size + size / 2)));
    }
  }
}
