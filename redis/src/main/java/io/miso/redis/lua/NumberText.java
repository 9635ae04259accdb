package io.miso.redis.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats numbers as the C library does. */
public final class NumberText {

  /** A longer text is not a number. */
  public static final int MAX_CHARS = 5 * 1024;

  private static final int LUA_PRECISION = 14;
  private static final double MAX_PLAIN_WHOLE = 1e14;
  private static final Pattern NUMBER = Pattern.compile(
      "(?<sign>[+-]?+)(?:0x(?<hex>\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(?<power>p[+-]?+\\d++)?+"
          + "|(?<decimal>(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?+\\d++)?+)|(?<infinity>inf(?:inity)?+)|nan)",
      Pattern.CASE_INSENSITIVE);
  private static final Pattern SPACED_NUMBER =
      Pattern.compile("\\s*+" + NUMBER.pattern() + "\\s*+", NUMBER.flags());

  private NumberText() {}

  /** Parses a whole string like {@code strtod}, with optional space around it. Returns null if it is not a number. */
  public static @Nullable Double parse(String text) {
    if (isShortInteger(text)) {
      return (double) Long.parseLong(text);
    }
    Matcher number = SPACED_NUMBER.matcher(text);
    if (text.length() > MAX_CHARS || !number.matches()) {
      return null;
    }
    double magnitude;
    if (number.group("decimal") != null) {
      magnitude = Double.parseDouble(number.group("decimal"));
    } else if (number.group("hex") != null) {
      String power = Objects.requireNonNullElse(number.group("power"), "p0");
      magnitude = Double.parseDouble("0x" + number.group("hex") + power);
    } else {
      magnitude = number.group("infinity") != null ? Double.POSITIVE_INFINITY : Double.NaN;
    }
    return number.group("sign").equals("-") ? -magnitude : magnitude;
  }

  /** Returns the end of the longest number at a position, which is that position if there is no number. */
  public static int endOfNumber(String text, int start) {
    Matcher number = NUMBER.matcher(text).region(start, text.length());
    return number.lookingAt() ? number.end() : start;
  }

  private static boolean isShortInteger(String text) {
    if (text.isEmpty() || text.length() > 18) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Formats a number as Lua does, with {@code %.14g}. */
  public static String format(double value) {
    return format(value, 'g', LUA_PRECISION, false);
  }

  /**
   * Formats a number like {@code printf}.
   *
   * @param conversion {@code e}, {@code f} or {@code g}
   * @param alternate true for the flag {@code #}
   */
  public static String format(double value, char conversion, int precision, boolean alternate) {
    boolean isShortWhole =
        value != 0 && value == Math.rint(value) && Math.abs(value) < MAX_PLAIN_WHOLE;
    if (isShortWhole && conversion == 'g' && precision >= LUA_PRECISION && !alternate) {
      return Long.toString((long) value);
    }
    String sign = Double.doubleToRawLongBits(value) < 0 ? "-" : "";
    if (!Double.isFinite(value)) {
      return sign + (Double.isNaN(value) ? "nan" : "inf");
    }
    BigDecimal exact = new BigDecimal(Math.abs(value));
    if (conversion == 'f') {
      return sign + fixed(exact, precision, alternate);
    }
    int digits = conversion == 'e' ? precision + 1 : Math.max(1, precision);
    BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    int exponent = rounded.precision() - rounded.scale() - 1;
    boolean isPlain = conversion == 'g' && exponent >= -4 && exponent < digits;
    BigDecimal shown = isPlain ? rounded : rounded.movePointLeft(exponent);
    String mantissa = conversion == 'g' && !alternate
        ? shown.stripTrailingZeros().toPlainString()
        : fixed(shown, digits - 1 - (isPlain ? exponent : 0), alternate);
    return sign + mantissa + (isPlain ? "" : exponent(exponent));
  }

  private static String fixed(BigDecimal value, int decimals, boolean alternate) {
    return value.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString()
        + (alternate && decimals == 0 ? "." : "");
  }

  private static String exponent(int exponent) {
    return (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
  }
}
