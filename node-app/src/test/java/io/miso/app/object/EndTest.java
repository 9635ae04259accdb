package io.miso.app.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class EndTest {
  private static End end(String word) {
    return new End.Word().convert(word);
  }

  @ParameterizedTest
  @CsvSource({
    "250ms, PT0.25S",
    "90s, PT90S",
    "10m, PT10M",
    "12h, PT12H",
    "7d, PT168H",
    "1h30m, PT90M",
    "1h 30min, PT90M",
    "1.5h, PT90M",
    "10 m, PT10M",
    "2w, P14D",
    "PT90M, PT90M"
  })
  void time_isANumberAndAUnit(String word, Duration time) {
    assertThat(end(word)).isEqualTo(new End.After(time));
  }

  @Test
  void momentsAndNever_areReadAsTheyAreShown() {
    Instant moment = Instant.ofEpochMilli(1_924_988_400_123L);

    assertThat(end(moment.toString())).isEqualTo(new End.At(moment));
    assertThat(end("2030-12-31T23:00:00+01:00"))
        .isEqualTo(new End.At(Instant.parse("2030-12-31T22:00:00Z")));
    assertThat(end(End.NEVER)).isEqualTo(new End.Never());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2030-12-31T23:00Z",
        "2030-12-31t23:00z",
        "2030-12-31 23:00Z",
        "2030-12-31 23:00 UTC",
        "2030-12-31T23:00:00.000Z",
        "2031-01-01T00:00+01:00",
        "2031-01-01 00:00:00 +0100",
        "2031-01-01T00:00+01",
        "2031-01-01T04:30+0530",
        "2030-12-31T24:00:00+01:00"
      })
  void timestamp_needsNoSeconds(String word) {
    assertThat(end(word)).isEqualTo(new End.At(Instant.parse("2030-12-31T23:00:00Z")));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void anyDurationAndTimestamp_isReadBack(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 200; i++) {
      Duration time = Duration.ofMillis(1 + (random.nextLong() >>> (20 + random.nextInt(44))));
      String word = "%dd%dh%dm%ds%dms"
          .formatted(
              time.toDays(),
              time.toHoursPart(),
              time.toMinutesPart(),
              time.toSecondsPart(),
              time.toMillisPart());
      assertThat(end(word)).isEqualTo(new End.After(time));
      OffsetDateTime at = Instant.ofEpochSecond(60L * random.nextInt(Integer.MAX_VALUE))
          .atOffset(ZoneOffset.ofTotalSeconds(900 * (random.nextInt(97) - 48)));
      assertThat(end(at.toString())).isEqualTo(new End.At(at.toInstant()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2030-12-31T23:00", "2030-12-31 23:00:00"})
  void timestampWithoutAZone_isNotGuessed(String word) {
    assertThatThrownBy(() -> end(word)).hasMessageContaining("it has no time zone");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10",
        "0s",
        "-5m",
        "10M",
        "1h30",
        "30m1h",
        "1h1h",
        "0.5ms",
        "1y",
        "P1M",
        "PT-5S",
        "99999999999d",
        "9999999999w",
        "2030-12-31",
        "2030-02-30T10:00Z"
      })
  void anythingElse_isNoTime(String word) {
    assertThatThrownBy(() -> end(word))
        .isInstanceOf(TypeConversionException.class)
        .hasMessageStartingWith("'" + word + "' is not a valid time: ");
  }
}
