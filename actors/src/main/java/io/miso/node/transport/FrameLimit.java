package io.miso.node.transport;

import akka.stream.StreamTcpException;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks a stream's bytes as they arrive, before they are assembled into frames. Akka gRPC would
 * buffer a frame of two gigabytes, and decompress one to any size.
 */
public final class FrameLimit {
  private static final int HEADER_BYTES = 5;

  private final long maxFrameBytes;
  private final Supplier<String> refusedBy;
  private final Function<String, RuntimeException> faults;
  private long bodyLeft;
  private int headerSeen;
  private long length;

  /** False after a rejected frame, because its sender must still read the status. */
  private volatile boolean isInsideFrame;

  /**
   * Creates the check for one stream.
   *
   * @param refusedBy counts a rejection and names the setting
   * @param faults creates the exception from a description, for example "sent a frame of 9 bytes"
   */
  public FrameLimit(
      long maxFrameBytes, Supplier<String> refusedBy, Function<String, RuntimeException> faults) {
    this.maxFrameBytes = maxFrameBytes;
    this.refusedBy = refusedBy;
    this.faults = faults;
  }

  /**
   * Checks bytes and returns them.
   *
   * @throws RuntimeException if they start a frame that is too large or compressed
   */
  public ByteString checked(ByteString bytes) {
    isInsideFrame = false;
    int at = 0;
    while (at < bytes.length()) {
      if (bodyLeft > 0) {
        long skipped = Math.min(bodyLeft, bytes.length() - at);
        bodyLeft -= skipped;
        at += (int) skipped;
      } else {
        header(bytes.apply(at++) & 0xff);
      }
    }
    isInsideFrame = bodyLeft > 0 || headerSeen > 0;
    return bytes;
  }

  /**
   * Fails the checked bytes if they end inside a frame, as they do if the sender cancels its call. Akka gRPC would log a stack trace for such an end, but logs nothing for a failure.
   */
  public <M> Source<ByteString, M> failIfTruncated(Source<ByteString, M> checked) {
    return checked.concatLazy(Source.lazySource(() -> isInsideFrame
        ? Source.<ByteString>failed(
            new StreamTcpException("the stream ended in the middle of a frame"))
        : Source.<ByteString>empty()));
  }

  private void header(int octet) {
    if (headerSeen == 0 && octet != 0) {
      throw faults.apply("sent a compressed or invalid gRPC frame");
    }
    length = length << 8 | octet;
    headerSeen++;
    if (headerSeen < HEADER_BYTES) {
      return;
    }
    if (length > maxFrameBytes) {
      throw faults.apply("sent a frame of " + length + " bytes, which exceeds this node's limit of "
          + maxFrameBytes + " bytes " + refusedBy.get());
    }
    bodyLeft = length;
    headerSeen = 0;
    length = 0;
  }
}
