package io.miso.redis.resp;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Parses the requests of one connection incrementally. Memory grows with the bytes that have arrived, and not with the lengths that a client
 * announces.
 */
public final class RequestParser {

  /** The maximum length of an inline command or a length prefix. */
  public static final int MAX_LINE_BYTES = 64 * 1024;

  /** The estimated heap usage of an argument in addition to its bytes. */
  public static final int ARGUMENT_OVERHEAD = 24;

  private static final int UNAUTHENTICATED_ARGUMENTS = 10;
  private static final int UNAUTHENTICATED_BULK_BYTES = 16 * 1024;
  private static final int INITIAL_ARGUMENTS = 32;
  private static final int MAX_DIGITS = 18;
  private static final long INCOMPLETE = Long.MIN_VALUE;
  private static final long INVALID = Long.MAX_VALUE;
  private static final byte[][] NO_ARGUMENTS = {};
  private static final byte[] NO_BYTES = {};

  /** The limits of a connection, which can change between requests. */
  public interface Limits {

    boolean isAuthenticated();

    long maxBulkBytes();
  }

  private final Limits limits;
  private int maxRequestBytes;
  private byte[][] args = NO_ARGUMENTS;
  private int expected;
  private int parsed;
  private long completeBytes;
  private byte[] bulk = NO_BYTES;

  /** Negative between arguments. */
  private int bulkLength = -1;

  private int bulkFilled;

  public RequestParser(Limits limits, int maxRequestBytes) {
    this.limits = limits;
    this.maxRequestBytes = maxRequestBytes;
  }

  public void setMaxRequestBytes(int bytes) {
    maxRequestBytes = bytes;
  }

  /** Returns the estimated heap usage of a request's arguments. */
  public static long heapBytes(byte[][] request) {
    long sum = 0;
    for (byte[] arg : request) {
      sum += arg.length + ARGUMENT_OVERHEAD;
    }
    return sum;
  }

  /** Returns the heap usage of the incomplete request. */
  public long bufferedBytes() {
    return completeBytes + bulk.length;
  }

  /**
   * Returns the next request, which has at least one argument, or null if more input is needed. An incomplete line stays in the input.
   */
  public byte @Nullable [][] next(ByteBuffer input) throws ProtocolException {
    while (expected == 0) {
      if (!input.hasRemaining()) {
        return null;
      }
      if (input.get(input.position()) != '*') {
        byte[][] inline = InlineRequests.parse(input);
        if (inline == null || inline.length > 0) {
          return inline;
        }
      } else if (!startRequest(input)) {
        return null;
      }
    }
    while (parsed < expected) {
      if ((bulkLength < 0 && !startBulk(input)) || !fillBulk(input)) {
        return null;
      }
    }
    byte[][] request = args;
    reset();
    return request;
  }

  /** Forgets the incomplete request. */
  public void reset() {
    args = NO_ARGUMENTS;
    bulk = NO_BYTES;
    bulkLength = -1;
    expected = 0;
    parsed = 0;
    completeBytes = 0;
  }

  private boolean startRequest(ByteBuffer input) throws ProtocolException {
    long count = length(input, "too big mbulk count string");
    if (count == INCOMPLETE) {
      return false;
    }
    if (count > maxRequestBytes / ARGUMENT_OVERHEAD) {
      throw new ProtocolException("invalid multibulk length");
    }
    if (count > UNAUTHENTICATED_ARGUMENTS && !limits.isAuthenticated()) {
      throw new ProtocolException("unauthenticated multibulk length");
    }
    expected = (int) Math.max(0, count);
    args = new byte[Math.min(expected, INITIAL_ARGUMENTS)][];
    return true;
  }

  private boolean startBulk(ByteBuffer input) throws ProtocolException {
    int start = input.position();
    long length = length(input, "too big bulk count string");
    if (length == INCOMPLETE) {
      return false;
    }
    if (input.get(start) != '$') {
      throw new ProtocolException("expected '$', got '" + (char) (input.get(start) & 0xFF) + "'");
    }
    if (length < 0 || length > Math.min(maxRequestBytes, limits.maxBulkBytes())) {
      throw new ProtocolException("invalid bulk length");
    }
    if (length > UNAUTHENTICATED_BULK_BYTES && !limits.isAuthenticated()) {
      throw new ProtocolException("unauthenticated bulk length");
    }
    if (completeBytes + length + ARGUMENT_OVERHEAD > maxRequestBytes) {
      throw new ProtocolException("the request is larger than " + maxRequestBytes + " bytes");
    }
    bulkLength = (int) length;
    bulkFilled = 0;
    return true;
  }

  private boolean fillBulk(ByteBuffer input) {
    int count = Math.min(input.remaining(), bulkLength - bulkFilled);
    // Storing each array in this long-lived object would cost a write barrier.
    byte[] bytes = bulk;
    if (bulkFilled + count > bytes.length) {
      int capacity = (int) Math.min(bulkLength, 2L * (bulkFilled + count));
      bytes = bulkFilled == 0 ? new byte[capacity] : Arrays.copyOf(bytes, capacity);
    }
    input.get(bytes, bulkFilled, count);
    bulkFilled += count;
    if (bulkFilled < bulkLength || input.remaining() < 2) {
      bulk = bytes;
      return false;
    }
    // Like Redis, this skips the line end without checking it.
    input.position(input.position() + 2);
    if (parsed == args.length) {
      args = Arrays.copyOf(args, Math.min(expected, 2 * parsed));
    }
    args[parsed++] = bytes;
    completeBytes += bulkLength + ARGUMENT_OVERHEAD;
    if (bulk.length > 0) {
      bulk = NO_BYTES;
    }
    bulkLength = -1;
    return true;
  }

  /** Consumes a line with a type byte and a number. Returns the number, {@link #INVALID} or {@link #INCOMPLETE}. */
  private static long length(ByteBuffer input, String tooLong) throws ProtocolException {
    int start = input.position();
    int limit = input.limit();
    int end = start;
    long value = 0;
    int digits = 0;
    for (; end < limit; end++) {
      byte next = input.get(end);
      if (next == '\r') {
        break;
      }
      if (end > start && next >= '0' && next <= '9') {
        value = value * 10 + next - '0';
        digits++;
      }
    }
    if (end - start > MAX_LINE_BYTES) {
      throw new ProtocolException(tooLong);
    }
    if (end + 2 > limit) {
      return INCOMPLETE;
    }
    input.position(end + 2);
    boolean isNegative = input.get(start + 1) == '-';
    int first = isNegative ? start + 2 : start + 1;
    if (digits == 0
        || digits != end - first
        || digits > MAX_DIGITS
        || (input.get(first) == '0' && end > start + 2)) {
      return INVALID;
    }
    return isNegative ? -value : value;
  }
}
