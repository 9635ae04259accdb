package io.miso.app.value;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations and timestamps as people type them. */
public final class TimeText {
  private static final Pattern PART =
      Pattern.compile("\\G([0-9]{1,10}(?:\\.[0-9]{1,9})?) ?([a-z]+) ?");

  /** Far enough below 2^63 ms that a node can add it to the current time. */
  private static final BigDecimal MAX_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE / 2);

  private static final DateTimeFormatter TIMESTAMP = new DateTimeFormatterBuilder()
      .parseCaseInsensitive()
      .append(DateTimeFormatter.ISO_LOCAL_DATE)
      .appendPattern("['T'][ ]")
      .append(DateTimeFormatter.ISO_LOCAL_TIME)
      .appendPattern("[ ]['UTC']")
      .appendPattern("[XXXXX][XX][X]")
      .toFormatter(Locale.ROOT)
      .withResolverStyle(ResolverStyle.STRICT);

  private TimeText() {}

  /** Parses {@code 90s}, {@code 1h30m}, {@code 1.5 hours} or {@code PT90M}. Empty unless it is a positive whole number of milliseconds. */
  public static Optional<Duration> duration(String typed) {
    String text = typed.strip();
    try {
      BigDecimal millis = text.startsWith("P") ? isoMillis(text) : millis(text);
      return millis.signum() > 0 && millis.compareTo(MAX_MILLIS) <= 0
          ? Optional.of(Duration.ofMillis(millis.longValueExact()))
          : Optional.empty();
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  private static BigDecimal isoMillis(String text) {
    Duration duration = Duration.parse(text);
    return BigDecimal.valueOf(duration.getSeconds())
        .add(BigDecimal.valueOf(duration.getNano(), 9))
        .movePointRight(3);
  }

  /** Returns 0 unless the text consists of numbers with units, largest unit first. */
  private static BigDecimal millis(String text) {
    BigDecimal sum = BigDecimal.ZERO;
    long previousUnit = Long.MAX_VALUE;
    int end = 0;
    for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
      long unit = unitMillis(part.group(2));
      if (unit == 0 || unit >= previousUnit) {
        return BigDecimal.ZERO;
      }
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      previousUnit = unit;
    }
    return end == text.length() ? sum : BigDecimal.ZERO;
  }

  private static long unitMillis(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "s", "sec", "second", "seconds" -> 1_000;
      case "m", "min", "minute", "minutes" -> 60_000;
      case "h", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 604_800_000;
      default -> 0;
    };
  }

  /**
   * Parses an ISO 8601 timestamp. Seconds are optional, and a space may replace the {@code T}. Empty if it has no offset: a guessed time zone could
   * expire data hours early.
   */
  public static Optional<Instant> timestamp(String typed) {
    String text = typed.strip();
    try {
      DateTimeFormatter format = text.toUpperCase(Locale.ROOT).endsWith("UTC")
          ? TIMESTAMP.withZone(ZoneOffset.UTC)
          : TIMESTAMP;
      return Optional.of(format.parse(text, Instant::from));
    } catch (DateTimeException e) {
      return instant(text);
    }
  }

  /** Only {@link Instant#parse} reads 24:00:00 and leap seconds. */
  private static Optional<Instant> instant(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
