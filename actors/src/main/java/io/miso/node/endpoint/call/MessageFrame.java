package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import akka.util.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** The frame of a unary request: one byte of flags, four bytes of length, and the message. */
final class MessageFrame {
  static final int HEADER_BYTES = 5;

  /**
   * The initial buffer size per compressed byte. Messages of a few dozen bytes do not shrink at
   * all.
   */
  private static final int EXPECTED_EXPANSION = 4;

  /** The result of reading at the end of a stream. */
  private static final int NO_MORE = -1;

  private MessageFrame() {}

  /** Whether the bytes are one whole frame. */
  static boolean isWhole(ByteString bytes) {
    return bytes.length() >= HEADER_BYTES && length(bytes) == bytes.length() - HEADER_BYTES;
  }

  /** Returns the error for bytes that are not exactly one frame. */
  static GrpcServiceException broken(ByteString bytes) {
    return Statuses.invalid(
        "request",
        bytes.length() < HEADER_BYTES
            ? "has no message"
            : "declares a message of %s bytes, but %d bytes arrived"
                .formatted(Integer.toUnsignedString(length(bytes)), bytes.length() - HEADER_BYTES));
  }

  static boolean isCompressed(ByteString frame) {
    return (frame.apply(0) & 1) != 0;
  }

  /**
   * Returns the message in an uncompressed frame. Decompression stops at the limit, however large
   * the message would become.
   *
   * @param frame a complete, gzip-compressed frame
   * @param share is charged for the decompressed bytes
   */
  static ByteString expanded(ByteString frame, RequestLimit limit, RequestBudget.Share share) {
    long most = limit.bytes() + HEADER_BYTES;
    int first = (int) Math.min(most, 64L + (long) frame.length() * EXPECTED_EXPANSION);
    share.reserve(first - HEADER_BYTES);
    byte[] bytes = new byte[first];
    int end;
    try (InputStream message =
        new GZIPInputStream(frame.drop(HEADER_BYTES).iterator().asInputStream())) {
      end = HEADER_BYTES + message.readNBytes(bytes, HEADER_BYTES, first - HEADER_BYTES);
      int next = end < first ? NO_MORE : message.read();
      while (next != NO_MORE) {
        if (end == most) {
          throw limit.exceeded("after decompression");
        }
        int larger = (int) Math.min(most, 2L * bytes.length);
        share.reserve(larger - bytes.length);
        bytes = Arrays.copyOf(bytes, larger);
        bytes[end++] = (byte) next;
        end += message.readNBytes(bytes, end, larger - end);
        next = end < larger ? NO_MORE : message.read();
      }
    } catch (IOException e) {
      throw Statuses.invalid("request", "is flagged as compressed, but is not valid gzip");
    }
    int length = end - HEADER_BYTES;
    for (int i = 1; i < HEADER_BYTES; i++) {
      bytes[i] = (byte) (length >>> (8 * (HEADER_BYTES - 1 - i)));
    }
    return ByteString.fromArrayUnsafe(bytes, 0, end);
  }

  private static int length(ByteString bytes) {
    int length = 0;
    for (int i = 1; i < HEADER_BYTES; i++) {
      length = length << 8 | (bytes.apply(i) & 0xff);
    }
    return length;
  }
}
