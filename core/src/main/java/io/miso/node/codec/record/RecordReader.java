package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Reads what a {@link RecordBuffer} of this process has written. It validates nothing, so it is not for bytes from a disk or a peer. Not thread-safe. */
public final class RecordReader {
  static final VarHandle FIXED =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] bytes;
  private int position;

  public RecordReader(byte[] bytes, int position) {
    this.bytes = bytes;
    this.position = position;
  }

  /** Returns the result of {@link RecordBuffer#putFixed} at an index. */
  public static long fixedAt(byte[] bytes, int index) {
    return (long) FIXED.get(bytes, index);
  }

  public int position() {
    return position;
  }

  public long readVarint() {
    byte first = bytes[position++];
    return first >= 0 ? first : readRest(first);
  }

  private long readRest(byte first) {
    long value = first & 0x7FL;
    int end = position;
    byte next = first;
    for (int shift = 7; next < 0; shift += 7) {
      next = bytes[end++];
      value |= (next & 0x7FL) << shift;
    }
    position = end;
    return value;
  }

  void skip(int length) {
    position += length;
  }

  void skipVarint() {
    while (bytes[position] < 0) {
      position++;
    }
    position++;
  }

  byte[] bytes() {
    return bytes;
  }

  long readSigned() {
    return CodedInputStream.decodeZigZag64(readVarint());
  }

  long readFixed() {
    position += Long.BYTES;
    return fixedAt(bytes, position - Long.BYTES);
  }
}
