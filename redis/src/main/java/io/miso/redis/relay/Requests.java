package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.redis.resp.ProtocolException;
import io.miso.redis.resp.RequestParser;
import java.nio.ByteBuffer;

/** Converts between requests and their bytes in the Redis protocol. */
public final class Requests {

  /** A type byte and two line ends. */
  private static final int BULK_OVERHEAD = 5;

  private static final RequestParser.Limits NO_LIMITS = new RequestParser.Limits() {
    @Override
    public boolean isAuthenticated() {
      return true;
    }

    @Override
    public long maxBulkBytes() {
      return Long.MAX_VALUE;
    }
  };

  private Requests() {}

  public static ByteString encode(byte[][] request) {
    int size = 3 + digits(request.length);
    for (byte[] arg : request) {
      size += BULK_OVERHEAD + digits(arg.length) + arg.length;
    }
    ByteBuffer bytes = ByteBuffer.allocate(size);
    putLength(bytes, '*', request.length);
    for (byte[] arg : request) {
      putLength(bytes, '$', arg.length);
      endLine(bytes.put(arg));
    }
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  private static int digits(int number) {
    return number < 10 ? 1 : 1 + digits(number / 10);
  }

  private static void putLength(ByteBuffer bytes, char type, int length) {
    putDigits(bytes.put((byte) type), length);
    endLine(bytes);
  }

  private static void putDigits(ByteBuffer bytes, int number) {
    if (number >= 10) {
      putDigits(bytes, number / 10);
    }
    bytes.put((byte) ('0' + number % 10));
  }

  private static void endLine(ByteBuffer bytes) {
    bytes.put((byte) '\r').put((byte) '\n');
  }

  /**
   * Reverses {@link #encode}.
   *
   * @throws IllegalArgumentException if the bytes are not a request
   */
  public static byte[][] decode(ByteString bytes) {
    try {
      byte[][] request =
          new RequestParser(NO_LIMITS, Integer.MAX_VALUE).next(bytes.asReadOnlyByteBuffer());
      if (request == null) {
        throw new IllegalArgumentException("an incomplete request");
      }
      return request;
    } catch (ProtocolException e) {
      throw new IllegalArgumentException("a malformed request", e);
    }
  }
}
