package io.miso.app.object;

import io.miso.app.process.Stopwatch;
import io.miso.sdk.Expiring;
import io.miso.sdk.StatefulObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** When a value is to expire, as a person says it. */
sealed interface End {
  /** The word for no end, for people who write and who read it. */
  String NEVER = "never";

  /** Sets it; false where there is no value. */
  boolean setOf(Expiring value);

  /** Sets it of all values of an object that can expire, and answers how many there were. */
  int setOfAll(StatefulObject object);

  /** When a value expired that has it, and is gone already. */
  Optional<Instant> passed();

  /** So long from now on. */
  record After(Duration time) implements End {
    @Override
    public boolean setOf(Expiring value) {
      return value.expireAfter(time);
    }

    @Override
    public int setOfAll(StatefulObject object) {
      return object.expireAfter(time);
    }

    @Override
    public Optional<Instant> passed() {
      return Optional.of(Stopwatch.now().truncatedTo(ChronoUnit.MILLIS));
    }
  }

  /** At a moment. */
  record At(Instant moment) implements End {
    @Override
    public boolean setOf(Expiring value) {
      return value.expireAt(moment);
    }

    @Override
    public int setOfAll(StatefulObject object) {
      return object.expireAt(moment);
    }

    @Override
    public Optional<Instant> passed() {
      return Optional.of(moment);
    }
  }

  /** It stays. */
  record Never() implements End {
    @Override
    public boolean setOf(Expiring value) {
      return value.persist();
    }

    @Override
    public int setOfAll(StatefulObject object) {
      return object.persist();
    }

    @Override
    public Optional<Instant> passed() {
      return Optional.empty();
    }
  }

  /** Reads what a person typed. */
  final class Word implements ITypeConverter<End> {
    /** So many digits of any unit fit the milliseconds of a node. */
    private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,9})(ms|s|m|h|d)");

    private static final Map<String, ChronoUnit> UNITS = Map.of(
        "ms", ChronoUnit.MILLIS,
        "s", ChronoUnit.SECONDS,
        "m", ChronoUnit.MINUTES,
        "h", ChronoUnit.HOURS,
        "d", ChronoUnit.DAYS);

    @Override
    public End convert(String word) {
      if (word.equals(NEVER)) {
        return new Never();
      }
      Matcher time = TIME.matcher(word);
      if (time.matches()) {
        return new After(Duration.of(Long.parseLong(time.group(1)), UNITS.get(time.group(2))));
      }
      try {
        return new At(Instant.parse(word));
      } catch (DateTimeException e) {
        throw new TypeConversionException("'" + word
            + "' is no time: say how long, such as 90s, 10m, 12h or 7d, a moment such as 2030-12-31T23:00:00Z, or "
            + NEVER);
      }
    }
  }
}
