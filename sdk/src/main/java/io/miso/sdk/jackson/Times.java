package io.miso.sdk.jackson;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import org.jspecify.annotations.Nullable;

/**
 * Handles the time types that Jackson writes as a number of seconds. A double represents only about
 * half of all times with microseconds and few with nanoseconds, and a number cannot hold an offset
 * or a zone.
 */
final class Times {
  private Times() {}

  static boolean isNumbered(Class<?> type) {
    return type == Instant.class
        || type == Duration.class
        || type == OffsetDateTime.class
        || type == ZonedDateTime.class;
  }

  /**
   * Returns the time as a string if a number would lose information, and otherwise null. A given
   * time must always have the same form, or a set lookup would miss it.
   */
  static @Nullable String textOf(Object time) {
    boolean told;
    if (time instanceof Duration duration) {
      told = fits(duration.getSeconds(), duration.getNano());
    } else {
      TemporalAccessor moment = (TemporalAccessor) time;
      @Nullable ZoneId zone = moment.query(TemporalQueries.zone());
      Instant instant = Instant.from(moment);
      told = (zone == null || zone.equals(ZoneOffset.UTC))
          && fits(instant.getEpochSecond(), instant.getNano());
    }
    return told ? null : time.toString();
  }

  /** Parses the output of {@link #textOf}. Returns null for a string in another format. */
  static @Nullable ZonedDateTime zoned(String text) {
    try {
      return ZonedDateTime.parse(text);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  private static boolean fits(long seconds, int nanos) {
    return nanos == 0
        || Plain.fitting(BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9))) != null;
  }
}
