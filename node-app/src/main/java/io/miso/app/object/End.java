package io.miso.app.object;

import io.miso.app.process.Stopwatch;
import io.miso.app.value.TimeText;
import io.miso.sdk.Expiring;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** An expiry time as the user typed it. */
sealed interface End {
  /** The word for no expiry time, in input and output. */
  String NEVER = "never";

  /** Sets the expiry time. Returns false if the value does not exist. */
  boolean setOf(Expiring value);

  /** Sets the expiry time of all values of an object that can expire, and returns their number. */
  int setOfAll(StatefulObject object);

  /** Returns the expiry time to report for a value that has expired immediately. */
  Optional<Instant> passed();

  /** A TTL. */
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

  /** An absolute expiry time. */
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

  /** No expiry time. */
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

  /** Parses the user's input. */
  final class Word implements ITypeConverter<End> {
    @Override
    public End convert(String word) {
      if (word.equals(NEVER)) {
        return new Never();
      }
      return TimeText.duration(word)
          .<End>map(After::new)
          .or(() -> TimeText.timestamp(word).map(At::new))
          .orElseThrow(() -> new TypeConversionException("'" + word + "' is not a valid time: "
              + (TimeText.timestamp(word + "Z").isPresent()
                  ? "it has no time zone. Append Z for UTC, or an offset such as +01:00"
                  : "use a duration such as 90s, 1h30m or 7d, a timestamp such as 2030-12-31T23:00Z, or "
                      + NEVER)));
    }
  }
}
