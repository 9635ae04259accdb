package io.miso.app.redisimport;

import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The id of a stream entry in a server's reply. Its two unsigned parts of 64 bits form one number. */
record StreamId(BigInteger number) {
  static final StreamId MIN = new StreamId(BigInteger.ZERO);

  private static final Pattern TEXT = Pattern.compile("([0-9]{1,20})-([0-9]{1,20})");

  /** @throws UnexpectedReplyException if the text is not an id */
  static StreamId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (parts.matches()) {
      BigInteger ms = new BigInteger(parts.group(1));
      BigInteger sequence = new BigInteger(parts.group(2));
      if (ms.max(sequence).bitLength() <= Long.SIZE) {
        return new StreamId(ms.shiftLeft(Long.SIZE).or(sequence));
      }
    }
    throw new UnexpectedReplyException("the server sent an invalid stream id");
  }

  /** Returns the next higher id, or null after the highest. */
  @Nullable
  StreamId next() {
    BigInteger next = number.add(BigInteger.ONE);
    return next.bitLength() > 2 * Long.SIZE ? null : new StreamId(next);
  }

  boolean isAfter(StreamId other) {
    return number.compareTo(other.number) > 0;
  }

  @Override
  public String toString() {
    return number.shiftRight(Long.SIZE) + "-" + Long.toUnsignedString(number.longValue());
  }
}
