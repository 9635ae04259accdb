package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A point in time within an element, which may be stored as a number or as a string. See ADR 0054. */
public record TimeField(ElementPath path, Instant instant, Kind kind) {

  /** Decides the forms that the field can have. */
  public enum Kind {
    /** A number counts seconds. */
    INSTANT,
    /** A number counts milliseconds. */
    DATE,
    /** A number counts seconds, and the offset or zone is part of the value. */
    ZONED
  }

  /** Sorts after all numbers, and before every result of {@link #sortable}. */
  public static final String MIN_TEXT = "";

  /** Sorts after every result of {@link #sortable}. */
  public static final String MAX_TEXT = ";";

  private static final Instant YEAR_0 = Instant.parse("0000-01-01T00:00:00Z");
  private static final Instant YEAR_10000 = Instant.parse("+10000-01-01T00:00:00Z");
  private static final DateTimeFormatter LOCAL_WITH_OFFSET =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSSXXXXX", Locale.ROOT);
  private static final Pattern DISPLACED =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d(?!:\\d\\d\\.\\d{3,9}Z)");
  private static final Pattern OFFSET = Pattern.compile("T[\\d:.]+(Z|[+-][\\d:]+)");

  /** Returns the element with these times in a form that sorts by time. */
  public static Element sortKey(Element element, List<TimeField> times) {
    Element key = element;
    for (TimeField time : times) {
      key = time.path.replace(key, time.sortable());
    }
    return key;
  }

  /** Returns a string that sorts by time. For a year of four digits, it is the stored form in UTC. */
  public String sortable() {
    if (hasFourDigitYear()) {
      return LOCAL_WITH_OFFSET.format(instant.atOffset(ZoneOffset.UTC));
    }
    long seconds = instant.getEpochSecond() - Instant.MIN.getEpochSecond();
    return String.format(
        Locale.ROOT,
        "%c%019d%09d",
        instant.isBefore(YEAR_0) ? '!' : ':',
        seconds,
        instant.getNano());
  }

  /** Returns the least number that stands for this time or a later one. */
  public Number number() {
    BigDecimal seconds =
        BigDecimal.valueOf(instant.getEpochSecond()).add(BigDecimal.valueOf(instant.getNano(), 9));
    BigDecimal exact = kind == Kind.DATE ? seconds.movePointRight(3) : seconds;
    double nearest = exact.doubleValue();
    return BigDecimal.valueOf(nearest).compareTo(exact) < 0 ? Math.nextUp(nearest) : nearest;
  }

  /** Returns this time as a number if the stored time is one, and otherwise with the stored time's offset. */
  public Object inFormOf(Object stored) {
    Matcher offset = OFFSET.matcher(stored.toString());
    return offset.find() && hasFourDigitYear()
        ? LOCAL_WITH_OFFSET.format(instant.atOffset(ZoneOffset.of(offset.group(1))))
        : number();
  }

  /** Returns the start of this time's millisecond, moved by an amount. Saturates at the limits of {@link Instant}. */
  public TimeField shifted(long millis) {
    try {
      return new TimeField(path, instant.truncatedTo(ChronoUnit.MILLIS).plusMillis(millis), kind);
    } catch (DateTimeException beyondLimit) {
      return new TimeField(path, millis < 0 ? Instant.MIN : Instant.MAX, kind);
    }
  }

  /** Returns true if an element has this time as a string that does not sort by time: with an offset, or without a fraction. */
  public boolean isDisplacedIn(Element stored) {
    return path.in(stored) instanceof String text && DISPLACED.matcher(text).lookingAt();
  }

  private boolean hasFourDigitYear() {
    return !instant.isBefore(YEAR_0) && instant.isBefore(YEAR_10000);
  }
}
