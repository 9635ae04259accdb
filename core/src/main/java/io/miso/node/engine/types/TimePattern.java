package io.miso.node.engine.types;

import io.miso.crdt.Value;
import io.miso.node.operation.Variants;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The forms of a point in time. An offset is counted in quarter hours, and a greater offset gives a greater text. */
final class TimePattern implements FormPattern {

  private static final int QUARTER_SECONDS = 900;
  private static final int MIN_QUARTERS = -12 * 4;
  private static final int MAX_QUARTERS = 14 * 4;
  private static final Instant YEAR_1 = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant YEAR_9999 = Instant.parse("9999-01-01T00:00:00Z");

  private final long minuteSeconds;

  /** The ways to write the seconds and their fraction. */
  private final List<String> endings = new ArrayList<>();

  /** The forms that need no search among the offsets. */
  private final NavigableSet<Value> listed = new TreeSet<>();

  private final boolean hasAnyZone;
  private final int minQuarters;
  private final int maxQuarters;

  /** The local time up to the minute, by offset. Filled on demand, because a search compares each many times. */
  private final @Nullable String[] minutes;

  private TimePattern(Value.Text text, int bits, Zones zones) {
    String written = text.value();
    int suffix = written.endsWith("]") ? written.indexOf('[') : -1;
    Instant time = Instant.parse(suffix < 0 ? written : written.substring(0, suffix));
    int second = Math.floorMod(time.getEpochSecond(), 60);
    int nano = time.getNano();
    minuteSeconds = time.getEpochSecond() - second;
    hasAnyZone = suffix < 0
        && zones != Zones.NONE
        && (bits & Variants.ANY_OFFSET) != 0
        && time.isAfter(YEAR_1)
        && time.isBefore(YEAR_9999);
    minQuarters = zones == Zones.ANY ? MIN_QUARTERS : 0;
    maxQuarters = zones == Zones.ANY ? MAX_QUARTERS : 0;
    minutes = new String[maxQuarters - minQuarters + 1];
    listed.add(text);
    if (suffix >= 0) {
      listed.add(Value.of(
          time.atZone(ZoneId.of(written.substring(suffix + 1, written.length() - 1)))
              .toString()));
    } else {
      listEndings(second, nano);
      listNumbers(time, bits);
      spellings(0).forEach(each -> listed.add(Value.of(each)));
    }
  }

  /** Returns the pattern of a time. Any other text has only its own form. */
  static FormPattern of(Value.Text text, int bits, Zones zones) {
    try {
      return new TimePattern(text, bits, zones);
    } catch (DateTimeException notATime) {
      return new Exact(text);
    }
  }

  @Override
  public boolean matches(Value stored) {
    if (listed.contains(stored)) {
      return true;
    }
    if (!hasAnyZone || !(stored instanceof Value.Text given)) {
      return false;
    }
    String text = given.value();
    return text.endsWith("]")
        ? hasOffsetForm(text.substring(0, Math.max(0, text.indexOf('['))))
        : !text.endsWith("Z") && hasOffsetForm(text);
  }

  private boolean hasOffsetForm(String text) {
    return spellings(quartersAt(text)).contains(text);
  }

  @Override
  public Value least() {
    return Objects.requireNonNull(above(Value.nullValue()));
  }

  @Override
  public @Nullable Value above(Value stored) {
    Value least = listed.higher(stored);
    if (!hasAnyZone) {
      return least;
    }
    String text = stored instanceof Value.Text given ? given.value() : "";
    int quarters = quartersAt(text);
    String next = textAbove(text, quarters);
    if (next == null && quarters < maxQuarters) {
      next = textAbove(text, quarters + 1);
    }
    Value bound = next == null ? null : new Exact(Value.of(next)).above(stored);
    return bound != null && (least == null || bound.compareTo(least) < 0) ? bound : least;
  }

  private @Nullable String textAbove(String text, int quarters) {
    String least = null;
    for (String each : spellings(quarters)) {
      String bound = text.startsWith(each) ? text + '\0' : each; // any zone can follow
      if (bound.compareTo(text) > 0 && (least == null || bound.compareTo(least) < 0)) {
        least = bound;
      }
    }
    return least;
  }

  /** Returns the greatest offset whose minute does not sort after a text, or else the least offset. */
  private int quartersAt(String text) {
    int low = minQuarters;
    int high = maxQuarters;
    while (low < high) {
      int middle = (low + high + 1) >> 1;
      if (minute(middle).compareTo(text) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private String minute(int quarters) {
    String minute = minutes[quarters - minQuarters];
    if (minute == null) {
      minute = LocalDateTime.ofEpochSecond(
              minuteSeconds + (long) quarters * QUARTER_SECONDS, 0, ZoneOffset.UTC)
          .toString();
      minutes[quarters - minQuarters] = minute;
    }
    return minute;
  }

  private List<String> spellings(int quarters) {
    String minute = minute(quarters);
    ZoneOffset offset = ZoneOffset.ofTotalSeconds(quarters * QUARTER_SECONDS);
    List<String> spellings = new ArrayList<>();
    for (String ending : endings) {
      spellings.add(minute + ending + offset);
      if (quarters == 0) {
        spellings.add(minute + ending + "+00:00");
      }
    }
    return spellings;
  }

  private void listEndings(int second, int nano) {
    String whole = (second < 10 ? ":0" : ":") + second;
    String fraction = Integer.toString(1_000_000_000 + nano).substring(1);
    endings.add(whole + "." + fraction);
    while (fraction.endsWith("000")) {
      fraction = fraction.substring(0, fraction.length() - 3);
      endings.add(fraction.isEmpty() ? whole : whole + "." + fraction);
    }
    if (second == 0 && nano == 0) {
      endings.add("");
    }
  }

  private void listNumbers(Instant time, int bits) {
    BigDecimal seconds =
        BigDecimal.valueOf(time.getEpochSecond()).add(BigDecimal.valueOf(time.getNano(), 9));
    if ((bits & Variants.SECONDS) != 0) {
      listIfExact(seconds);
    }
    if ((bits & Variants.MILLISECONDS) != 0) {
      listIfExact(seconds.movePointRight(3));
    }
  }

  private void listIfExact(BigDecimal number) {
    double nearest = number.doubleValue();
    if (BigDecimal.valueOf(nearest).compareTo(number) == 0) {
      listed.add(Value.of(nearest));
    }
  }
}
