package io.miso.redis.context;

import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parsers for the values of configuration parameters. Each returns the form that {@code CONFIG GET} shows. */
public final class ValueSyntax {

  private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})([kmg]?b?)");

  private static final Map<String, Long> UNITS = Map.of(
      "",
      1L,
      "b",
      1L,
      "k",
      1_000L,
      "kb",
      1L << 10,
      "m",
      1_000_000L,
      "mb",
      1L << 20,
      "g",
      1_000_000_000L,
      "gb",
      1L << 30);

  private ValueSyntax() {}

  public static UnaryOperator<String> yesOrNo() {
    return choice(List.of("yes", "no"), "argument must be 'yes' or 'no'");
  }

  public static UnaryOperator<String> oneOf(String... words) {
    return choice(
        List.of(words), "argument(s) must be one of the following: " + String.join(", ", words));
  }

  private static UnaryOperator<String> choice(List<String> words, String error) {
    return value -> {
      String word = value.toLowerCase(Locale.ROOT);
      if (!words.contains(word)) {
        throw new RedisException(error);
      }
      return word;
    };
  }

  public static UnaryOperator<String> integer(long min, long max) {
    return value -> {
      long number = Numbers.parseLong(value.getBytes(StandardCharsets.ISO_8859_1))
          .orElseThrow(() -> new RedisException("argument couldn't be parsed into an integer"));
      if (number < min || number > max) {
        throw new RedisException("argument must be between " + min + " and " + max + " inclusive");
      }
      return Long.toString(number);
    };
  }

  /** Accepts a number of bytes with an optional unit, such as {@code 4kb}. */
  public static UnaryOperator<String> size() {
    return value -> {
      Matcher size = SIZE.matcher(value.toLowerCase(Locale.ROOT));
      if (size.matches()) {
        long number = Long.parseLong(size.group(1));
        long unit = UNITS.getOrDefault(size.group(2), 1L);
        if (number <= Long.MAX_VALUE / unit) {
          return Long.toString(number * unit);
        }
      }
      throw new RedisException("argument must be a memory value");
    };
  }
}
