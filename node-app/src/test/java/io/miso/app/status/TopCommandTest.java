package io.miso.app.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class TopCommandTest {
  @ParameterizedTest
  @CsvSource({"2, PT2S", "0.5, PT0.5S", "500ms, PT0.5S", "1m30s, PT90S"})
  void interval_isSecondsOrADuration(String word, Duration interval) {
    assertThat(new TopCommand.Interval().convert(word)).isEqualTo(interval);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1h30", "soon"})
  void anyOtherInterval_isRejected(String word) {
    assertThatThrownBy(() -> new TopCommand.Interval().convert(word))
        .isInstanceOf(TypeConversionException.class);
  }
}
