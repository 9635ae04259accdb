package io.miso.node.replication.log;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Finds the array behind a byte string, which protobuf passes only to a lazy write. */
final class BackingArray extends ByteOutput {
  private final int size;
  private byte @Nullable [] found;

  private BackingArray(int size) {
    this.size = size;
  }

  /** Returns the bytes, without a copy if they fill one array. The caller must not change them. */
  static byte[] of(ByteString bytes) throws IOException {
    BackingArray array = new BackingArray(bytes.size());
    UnsafeByteOperations.unsafeWriteTo(bytes, array);
    return array.found == null ? bytes.toByteArray() : array.found;
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    if (length == size && value.length == size) {
      found = value;
    }
  }

  @Override
  public void writeLazy(ByteBuffer value) {}

  @Override
  public void write(byte value) {}

  @Override
  public void write(byte[] value, int offset, int length) {}

  @Override
  public void write(ByteBuffer value) {}
}
