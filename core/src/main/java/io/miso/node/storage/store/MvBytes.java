package io.miso.node.storage.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/** Byte arrays in MVStore, in unsigned order. Lengths are checked, so that a damaged length cannot exhaust the heap. */
public final class MvBytes extends BasicDataType<byte[]> {
  public static final MvBytes INSTANCE = new MvBytes();

  private static final int ARRAY_OVERHEAD_BYTES = 24;

  /** Far more than MVStore puts in a page. */
  private static final int MAX_KEYS_PER_PAGE = 10_000;

  private MvBytes() {}

  @Override
  public int compare(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other);
  }

  @Override
  public int getMemory(byte[] bytes) {
    return ARRAY_OVERHEAD_BYTES + bytes.length;
  }

  @Override
  public void write(WriteBuffer buffer, byte[] bytes) {
    buffer.putVarInt(bytes.length).put(bytes);
  }

  @Override
  public byte[] read(ByteBuffer buffer) {
    int length = DataUtils.readVarInt(buffer);
    byte[] bytes = new byte[requireAtMost(length, buffer.remaining())];
    buffer.get(bytes);
    return bytes;
  }

  @Override
  public byte[][] createStorage(int size) {
    return new byte[requireAtMost(size, MAX_KEYS_PER_PAGE)][];
  }

  private static int requireAtMost(int length, int max) {
    if (length < 0 || length > max) {
      throw new IllegalStateException("invalid length " + length);
    }
    return length;
  }
}
