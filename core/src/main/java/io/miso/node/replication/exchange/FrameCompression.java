package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CompressedFrame;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.replication.log.Zlib;
import java.io.IOException;
import java.util.zip.Deflater;

/** Compresses the frames of an uplink one by one. */
public final class FrameCompression {
  /** A smaller frame gains nothing. */
  private static final int MIN_BYTES = 128;

  private static final int MAX_BYTES = 16 << 20;

  private FrameCompression() {}

  /** Returns the argument if compression does not make it smaller. */
  public static PeerFrame compress(PeerFrame frame) {
    int size = frame.getSerializedSize();
    if (size < MIN_BYTES || size > MAX_BYTES) {
      return frame;
    }
    PeerFrame compressed = PeerFrame.newBuilder()
        .setCompressed(CompressedFrame.newBuilder()
            .setData(Zlib.deflate(frame.toByteString(), Deflater.DEFAULT_COMPRESSION))
            .setInflatedBytes(size))
        .build();
    return compressed.getSerializedSize() < size ? compressed : frame;
  }

  /**
   * Returns the frame inside a compressed one, and any other frame as it is.
   *
   * @throws MalformedStateException if the data is invalid, or larger than the frame limit
   */
  public static PeerFrame inflate(PeerFrame frame, long maxFrameBytes)
      throws MalformedStateException {
    if (!frame.hasCompressed()) {
      return frame;
    }
    long size = Integer.toUnsignedLong(frame.getCompressed().getInflatedBytes());
    if (size > Math.min(MAX_BYTES, maxFrameBytes)) {
      throw new MalformedStateException(
          "a compressed frame of " + size + " bytes exceeds the size limit");
    }
    try {
      return PeerFrame.parseFrom(Zlib.inflate(frame.getCompressed().getData(), (int) size));
    } catch (IOException e) {
      throw new MalformedStateException("invalid compressed frame: " + e.getMessage());
    }
  }
}
