package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.NumberText;
import java.util.Locale;

/** One conversion of {@code string.format}, with the semantics of C's {@code printf}. */
final class StringFormat {

  private static final String FLAGS = "-+ #0";
  private static final int MAX_DIGITS = 2;
  private static final int DEFAULT_PRECISION = 6;
  private static final int ABSENT = -1;

  /** Lua copies a longer string itself, and so keeps its zero bytes. */
  private static final int MAX_C_STRING = 99;

  private final String template;
  private int position;
  private final String flags;
  private final int width;
  private final int precision;
  private final char conversion;

  /** Parses the conversion that starts after a percent sign. */
  private StringFormat(String template, int start) {
    this.template = template;
    position = start;
    while (FLAGS.indexOf(peek()) >= 0) {
      position++;
    }
    flags = template.substring(start, position);
    if (flags.length() > FLAGS.length()) {
      throw new LuaError("invalid format (repeated flags)");
    }
    width = digits();
    boolean hasPrecision = peek() == '.';
    position += hasPrecision ? 1 : 0;
    precision = hasPrecision ? digits() : ABSENT;
    conversion = peek();
    position++;
  }

  static String format(Args args) {
    String template = args.string(1);
    Buffer result = new Buffer(args.meter());
    int argument = 1;
    int position = 0;
    while (position < template.length()) {
      char next = template.charAt(position++);
      if (next != '%') {
        result.add(next);
      } else if (template.startsWith("%", position)) {
        result.add(template.charAt(position++));
      } else {
        args.check(++argument <= args.count(), argument, "no value");
        StringFormat format = new StringFormat(template, position);
        format.append(result, args, argument);
        position = format.position;
      }
    }
    return result.build();
  }

  private char peek() {
    return position < template.length() ? template.charAt(position) : '\0';
  }

  private int digits() {
    int value = 0;
    for (int count = 0; peek() >= '0' && peek() <= '9'; count++) {
      if (count == MAX_DIGITS) {
        throw new LuaError("invalid format (width or precision too long)");
      }
      value = value * 10 + template.charAt(position++) - '0';
    }
    return value;
  }

  private void append(Buffer result, Args args, int argument) {
    switch (conversion) {
      case 'c' ->
        result.add(
            untilZero(pad("", String.valueOf((char) (args.integer(argument) & 0xff)), false)));
      case 'd', 'i' -> result.add(signed(Lua.toLong(args.number(argument))));
      case 'o', 'u', 'x', 'X' -> result.add(unsigned(args.number(argument)));
      case 'e', 'E', 'f', 'g', 'G' -> result.add(real(args.number(argument)));
      case 's' -> result.add(string(args.string(argument)));
      case 'q' -> quote(result, args.string(argument));
      default ->
        throw new LuaError(
            "invalid option '%" + untilZero(String.valueOf(conversion)) + "' to 'format'");
    }
  }

  private String signed(long value) {
    return pad(
        sign(value < 0),
        minimumDigits(Long.toUnsignedString(Math.abs(value))),
        precision == ABSENT);
  }

  private String unsigned(double number) {
    long value = Integers.bits(number);
    int radix = conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16;
    String digits = minimumDigits(Long.toUnsignedString(value, radix));
    if (has('#') && radix == 8 && !digits.startsWith("0")) {
      digits = "0" + digits;
    }
    return inCase(
        pad(has('#') && radix == 16 && value != 0 ? "0x" : "", digits, precision == ABSENT));
  }

  private String minimumDigits(String digits) {
    return precision == 0 && digits.equals("0")
        ? ""
        : "0".repeat(Math.max(0, precision - digits.length())) + digits;
  }

  private String real(double value) {
    String text = NumberText.format(
        value,
        Character.toLowerCase(conversion),
        precision == ABSENT ? DEFAULT_PRECISION : precision,
        has('#'));
    boolean isNegative = text.startsWith("-");
    return inCase(
        pad(sign(isNegative), text.substring(isNegative ? 1 : 0), Double.isFinite(value)));
  }

  private String string(String text) {
    if (precision == ABSENT && text.length() > MAX_C_STRING) {
      return text;
    }
    return pad(
        "",
        untilZero(
            precision == ABSENT ? text : text.substring(0, Math.min(precision, text.length()))),
        false);
  }

  private static void quote(Buffer result, String text) {
    result.add('"');
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      switch (next) {
        case '"', '\\', '\n' -> result.add('\\').add(next);
        case '\r' -> result.add("\\r");
        case '\0' -> result.add("\\000");
        default -> result.add(next);
      }
    }
    result.add('"');
  }

  private String sign(boolean isNegative) {
    if (isNegative) {
      return "-";
    }
    return has('+') ? "+" : has(' ') ? " " : "";
  }

  private String pad(String prefix, String body, boolean allowsZeros) {
    int missing = Math.max(0, width - prefix.length() - body.length());
    if (has('-')) {
      return prefix + body + " ".repeat(missing);
    }
    return allowsZeros && has('0')
        ? prefix + "0".repeat(missing) + body
        : " ".repeat(missing) + prefix + body;
  }

  private String inCase(String text) {
    return Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text;
  }

  private boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  /** Returns the part of a string that C sees. */
  static String untilZero(String text) {
    int zero = text.indexOf('\0');
    return zero < 0 ? text : text.substring(0, zero);
  }
}
