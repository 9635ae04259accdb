package io.miso.node.identity;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/** A node's id: 128 random bits that no other node ever reuses. Ids are compared as unsigned. */
public record NodeId(long high, long low) implements Comparable<NodeId> {
  private static final int BYTES = 16;

  /** A fresh id from the platform's cryptographic generator. */
  public static NodeId random() {
    SecureRandom random = new SecureRandom();
    return new NodeId(random.nextLong(), random.nextLong());
  }

  /**
   * Parses an id.
   *
   * @throws IllegalArgumentException if there are not exactly 16 bytes
   */
  public static NodeId of(ByteString bytes) {
    if (bytes.size() != BYTES) {
      throw new IllegalArgumentException("a node id must have 16 bytes, not " + bytes.size());
    }
    ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
    return new NodeId(buffer.getLong(), buffer.getLong());
  }

  public ByteString toBytes() {
    ByteBuffer buffer = ByteBuffer.allocate(BYTES).putLong(high).putLong(low).flip();
    return ByteString.copyFrom(buffer);
  }

  /** 32 hex digits. */
  public String hex() {
    return String.format("%016x%016x", high, low);
  }

  @Override
  public int compareTo(NodeId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    return hex();
  }

  /** The generated methods of a record are slow until they are fully compiled. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId that && low == that.low && high == that.high;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }
}
