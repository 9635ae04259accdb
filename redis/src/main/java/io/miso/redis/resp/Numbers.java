package io.miso.redis.resp;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Parses and formats numbers as Redis does. */
public final class Numbers {

  private static final int MAX_LONG_CHARS = 20;
  private static final int MAX_DOUBLE_CHARS = 5 * 1024;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
  private static final Pattern HEXADECIMAL = Pattern.compile(
      "[+-]?+0[xX](\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)([pP][+-]?+\\d++)?+");
  private static final Pattern NONZERO_DECIMAL = Pattern.compile("[^eE1-9]*+[1-9].*");

  /** Whole numbers below this magnitude have no exponent. */
  private static final double MAX_PLAIN_WHOLE = 0x1p62;

  private Numbers() {}

  /** Parses an integer in its canonical form: no plus sign, no leading zero and no space. */
  public static OptionalLong parseLong(byte[] text) {
    boolean isNegative = text.length > 0 && text[0] == '-';
    int start = isNegative ? 1 : 0;
    if (text.length == start
        || text.length > MAX_LONG_CHARS
        || (text[start] == '0' && text.length > 1)) {
      return OptionalLong.empty();
    }
    long negated = 0;
    for (int i = start; i < text.length; i++) {
      int digit = text[i] - '0';
      if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
        return OptionalLong.empty();
      }
      negated = negated * 10 - digit;
    }
    if (isNegative) {
      return OptionalLong.of(negated);
    }
    return negated == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(-negated);
  }

  /** Parses a floating-point number or an infinity. Returns NaN for any other text, and for a number outside the range of a double. */
  public static double parseDouble(byte[] bytes) {
    double digits = parseDigits(bytes);
    if (!Double.isNaN(digits) || bytes.length > MAX_DOUBLE_CHARS) {
      return digits;
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    if (DECIMAL.matcher(text).matches()) {
      double value = Double.parseDouble(text);
      return Double.isInfinite(value)
              || (value == 0 && NONZERO_DECIMAL.matcher(text).matches())
          ? Double.NaN
          : value;
    }
    if (HEXADECIMAL.matcher(text).matches()) {
      double value = Double.parseDouble(text.contains("p") ? text : text + "p0");
      return Double.isInfinite(value) ? Double.NaN : value;
    }
    return switch (text) {
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> Double.NaN;
    };
  }

  /** Like {@link #parseDouble}, for the bound of a range: it may start with spaces, is 0 if empty, and is rounded if it is out of range. */
  public static double parseBound(byte[] bytes) {
    double strict = bytes.length == 0 ? 0 : parseDouble(bytes);
    if (!Double.isNaN(strict) || bytes.length > MAX_DOUBLE_CHARS) {
      return strict;
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1).stripLeading();
    return DECIMAL.matcher(text).matches()
        ? Double.parseDouble(text)
        : parseDouble(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** The common case: a few digits. Returns NaN for anything else. */
  private static double parseDigits(byte[] text) {
    if (text.length == 0 || text.length > MAX_LONG_CHARS - 2) {
      return Double.NaN;
    }
    long value = 0;
    for (byte digit : text) {
      if (digit < '0' || digit > '9') {
        return Double.NaN;
      }
      value = value * 10 + (digit - '0');
    }
    return (double) value;
  }

  /** Formats a number with the fewest digits that identify it. */
  public static String format(double value) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
    }
    if (value == Math.rint(value) && Math.abs(value) < MAX_PLAIN_WHOLE) {
      return value == 0 && 1 / value < 0 ? "-0" : Long.toString((long) value);
    }
    // Before JDK 19, Double.toString can return more digits than necessary.
    BigDecimal decimal = new BigDecimal(NumberOutput.toString(value, true)).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    boolean isPlain = decimal.scale() <= 0
        ? exponent < decimal.precision() + 7
        : decimal.scale() < 7 || Math.abs(exponent) < 4;
    return isPlain
        ? decimal.toPlainString()
        : decimal.movePointLeft(exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
  }

  public static byte[] bytes(long value) {
    return Long.toString(value).getBytes(StandardCharsets.ISO_8859_1);
  }
}
