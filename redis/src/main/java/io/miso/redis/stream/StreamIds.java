package io.miso.redis.stream;

import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import java.math.BigInteger;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the ids in the arguments of stream commands. */
final class StreamIds {
  private static final int MAX_CHARS = 127;

  /** Like C's {@code strtoull}, Redis accepts leading white space and a sign. */
  private static final Pattern NUMBER = Pattern.compile("\\s*+([+-]?+)(\\d++)");

  private static final int MAX_PLAIN_DIGITS = 18;

  private StreamIds() {}

  static RedisException invalid() {
    return new RedisException("ERR Invalid stream ID specified as stream command argument");
  }

  /** Parses an id whose sequence number defaults to 0. */
  static LogId exact(String text) {
    return require(parse(text, 0));
  }

  /** Parses the arguments from a position on as ids, and drops duplicates. */
  static Set<LogId> allFrom(Call call, int first) {
    Set<LogId> ids = new LinkedHashSet<>();
    for (int i = first; i < call.size(); i++) {
      ids.add(exact(call.text(i)));
    }
    return ids;
  }

  /** Parses an id, or one of {@code -} and {@code +}. */
  static LogId bound(String text, long missingSequence) {
    return switch (text) {
      case "-" -> LogId.MIN;
      case "+" -> LogId.MAX;
      default -> require(parse(text, missingSequence));
    };
  }

  /** Parses the start of an interval, and returns its first id. */
  static LogId start(String text) {
    if (!text.startsWith("(")) {
      return bound(text, 0);
    }
    LogId first = exact(text.substring(1)).next();
    if (first == null) {
      throw new RedisException("ERR invalid start ID for the interval");
    }
    return first;
  }

  /** Parses the end of an interval, and returns its last id. */
  static LogId end(String text) {
    long highest = LogId.MAX.sequence();
    if (!text.startsWith("(")) {
      return bound(text, highest);
    }
    LogId last = require(parse(text.substring(1), highest)).previous();
    if (last == null) {
      throw new RedisException("ERR invalid end ID for the interval");
    }
    return last;
  }

  private static LogId require(@Nullable LogId id) {
    if (id == null) {
      throw invalid();
    }
    return id;
  }

  /** Returns null if the text is not an id. */
  static @Nullable LogId parse(String text, long missingSequence) {
    if (text.length() > MAX_CHARS) {
      return null;
    }
    int hyphen = text.indexOf('-');
    Long ms = unsigned(hyphen < 0 ? text : text.substring(0, hyphen));
    Long sequence =
        hyphen < 0 ? Long.valueOf(missingSequence) : unsigned(text.substring(hyphen + 1));
    return ms == null || sequence == null ? null : new LogId(ms, sequence);
  }

  private static @Nullable Long unsigned(String text) {
    Matcher number = NUMBER.matcher(text);
    if (!number.matches()) {
      return null;
    }
    String digits = number.group(2);
    BigInteger value = digits.length() <= MAX_PLAIN_DIGITS
        ? BigInteger.valueOf(Long.parseLong(digits))
        : new BigInteger(digits);
    boolean isNegative = number.group(1).equals("-") && value.signum() != 0;
    return isNegative || value.bitLength() > Long.SIZE ? null : value.longValue();
  }
}
