package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.ElementPath;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.TimeField;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored forms of the time types that Jackson would write as numbers. A point in time is a string in UTC with nine fractional digits, so that the order of strings is the order of time.
 */
final class Times {

  /** An attribute of a writer. */
  enum Format {
    CURRENT,
    /** As in release 0.5: a number if that loses nothing, and otherwise {@code toString()}. Sets are not sorted. */
    LEGACY,
    /** Never stored: lets {@link #fieldsOf} distinguish times from strings. */
    MARKED,
    /** Never stored: local dates and times are strings, which distinguishes them from lists of numbers. */
    LOCAL_AS_TEXT
  }

  /** Random, so that no user's text starts with it. */
  private static final String MARK = UUID.randomUUID().toString();

  private static final DateTimeFormatter UTC =
      new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);
  private static final Pattern IN_UTC =
      Pattern.compile("[+-]?\\d{4,10}-\\d\\d-\\d\\dT[\\d:.]{18}Z");

  // Jackson parses a Date correctly only with a Gregorian year of four digits.
  private static final Instant MIN_DATE = Instant.parse("1583-01-01T00:00:00Z");
  private static final Instant MAX_DATE = Instant.parse("9999-12-31T23:59:59.999Z");

  private Times() {}

  static boolean isNumbered(Class<?> type) {
    return type == Duration.class || isPointInTime(type);
  }

  private static boolean isPointInTime(Class<?> type) {
    return type == Instant.class
        || type == OffsetDateTime.class
        || type == ZonedDateTime.class
        || type == Date.class;
  }

  /** Returns the string to store for a time, or null to store Jackson's number. */
  static @Nullable String textOf(Object time, @Nullable Object format) {
    if (time instanceof Duration duration) {
      return fits(duration.getSeconds(), duration.getNano()) ? null : time.toString();
    }
    if (format == Format.MARKED) {
      return marked(time);
    }
    if (time instanceof Date date) {
      Instant instant = date.toInstant();
      return format == Format.LEGACY || instant.isBefore(MIN_DATE) || instant.isAfter(MAX_DATE)
          ? null
          : UTC.format(instant);
    }
    Instant instant = Instant.from((TemporalAccessor) time);
    @Nullable ZoneId zone = ((TemporalAccessor) time).query(TemporalQueries.zone());
    boolean isUtc = zone == null || zone.equals(ZoneOffset.UTC);
    if (format == Format.LEGACY) {
      return isUtc && fits(instant.getEpochSecond(), instant.getNano()) ? null : time.toString();
    }
    if (isUtc) {
      return UTC.format(instant);
    }
    // Release 0.5 reads the zone suffix of RFC 9557 only for a ZonedDateTime.
    return time instanceof ZonedDateTime ? UTC.format(instant) + "[" + zone + "]" : time.toString();
  }

  /** Returns true if a plain value starts with a time in UTC in the current form. */
  static boolean looksLikeUtc(@Nullable Object part) {
    return part instanceof String text && IN_UTC.matcher(text).lookingAt();
  }

  /** Returns the kind of a time in the format {@code MARKED}, or null for any other plain value. */
  static TimeField.@Nullable Kind kindOf(@Nullable Object part) {
    return part instanceof String text && text.startsWith(MARK)
        ? TimeField.Kind.valueOf(text.substring(MARK.length(), text.indexOf(' ')))
        : null;
  }

  /** Returns the bits of {@link Forms#variants} for a time in UTC. */
  static int variantsOf(TimeField.Kind kind, String text) {
    // Before 1970, Jackson appends the fraction to the negative seconds, which gives another
    // number.
    boolean hasUsualNumber = text.compareTo("1970") > 0
        || (Character.isDigit(text.charAt(0)) && text.contains(".000000000Z"));
    int seconds = hasUsualNumber ? Forms.SECONDS : 0;
    return switch (kind) {
      case INSTANT -> seconds | Forms.ANY_OFFSET;
      case DATE -> Forms.MILLISECONDS | Forms.ANY_OFFSET;
      case ZONED -> seconds;
    };
  }

  /** Returns true for the classes that {@link #read} returns. */
  static boolean isRead(Class<?> type) {
    return type == ZonedDateTime.class || type == Instant.class || type == Date.class;
  }

  /** Parses a time with a zone or an offset, which Jackson would change or refuse. Returns null to leave the text to Jackson. */
  static @Nullable Object read(String text, Class<?> type) {
    if (type == ZonedDateTime.class) {
      return zoned(text);
    }
    ZonedDateTime time =
        text.endsWith("]") || (type == Instant.class && !text.endsWith("Z")) ? zoned(text) : null;
    if (time == null) {
      return null;
    }
    return type == Date.class ? Date.from(time.toInstant()) : time.toInstant();
  }

  private static String marked(Object time) {
    if (time instanceof Date date) {
      return MARK + TimeField.Kind.DATE + " " + date.toInstant();
    }
    TimeField.Kind kind = time instanceof Instant ? TimeField.Kind.INSTANT : TimeField.Kind.ZONED;
    return MARK + kind + " " + Instant.from((TemporalAccessor) time);
  }

  /** Returns the times of an element in the format {@code MARKED}, in the order in which nodes compare its parts. */
  static List<TimeField> fieldsOf(Element marked) {
    List<TimeField> times = new ArrayList<>();
    collect(PlainValues.of(marked), ElementPath.ROOT, times);
    return times;
  }

  private static void collect(@Nullable Object part, ElementPath path, List<TimeField> times) {
    if (part instanceof List<?> items) {
      for (int i = 0; i < items.size(); i++) {
        collect(items.get(i), path.child(i), times);
      }
    } else if (part instanceof Map<?, ?> members) {
      new TreeMap<>(members).forEach((name, member) -> collect(member, path.child(name), times));
    } else if (part instanceof String text && text.startsWith(MARK)) {
      String[] words = text.substring(MARK.length()).split(" ", 2);
      times.add(new TimeField(path, Instant.parse(words[1]), TimeField.Kind.valueOf(words[0])));
    }
  }

  /** Parses the output of {@link #textOf}. Returns null for a string in another format. */
  private static @Nullable ZonedDateTime zoned(String text) {
    try {
      return ZonedDateTime.parse(text);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  private static boolean fits(long seconds, int nanos) {
    return nanos == 0 || Plain.fitting(decimal(seconds, nanos)) != null;
  }

  private static BigDecimal decimal(long seconds, int nanos) {
    return BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
  }
}
