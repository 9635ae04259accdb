package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.ByteValue;
import java.io.IOException;
import java.util.Arrays;

/**
 * Encodes or decodes the paths of a document's cells, in the order of their dots. A path is its first byte, the number of the following bytes that it
 * shares with the previous path, and the rest with its length.
 */
final class PathSeries {
  /** Bounds what a decoder allocates per byte. */
  private static final int MAX_SHARED_BYTES = 255;

  private static final byte[] NONE = {0};

  private byte[] previous = NONE;

  void restart() {
    previous = NONE;
  }

  void write(RecordBuffer out, ByteValue value) {
    byte[] path = value.bytes();
    int mismatch = Arrays.mismatch(previous, 1, previous.length, path, 1, path.length);
    int shared = Math.min(MAX_SHARED_BYTES, mismatch < 0 ? path.length - 1 : mismatch);
    out.putByte(path[0])
        .putByte(shared)
        .putVarint(path.length - 1L - shared)
        .putRaw(path, 1 + shared, path.length);
    previous = path;
  }

  ByteValue read(CodedInputStream in) throws IOException {
    byte first = in.readRawByte();
    int shared = Byte.toUnsignedInt(in.readRawByte());
    StateDecoder.require(shared < previous.length, "a path shares more than its predecessor has");
    byte[] rest = in.readByteArray();
    byte[] path = Arrays.copyOf(previous, 1 + shared + rest.length);
    path[0] = first;
    System.arraycopy(rest, 0, path, 1 + shared, rest.length);
    previous = path;
    return ByteValue.copyOf(path, 0, path.length);
  }
}
