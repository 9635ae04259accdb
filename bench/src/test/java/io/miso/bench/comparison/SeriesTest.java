package io.miso.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SeriesTest {

  @Test
  void theMedianOfAnEvenNumberIsTheMiddleOfTheTwoInTheMiddle() {
    assertThat(series(4, 1, 3, 2).median()).isEqualTo(2.5);
    assertThat(series(9, 1, 3).median()).isEqualTo(3);
  }

  @Test
  void aRoundInWhichTheMachineWasSlowForAllDoesNotMoveTheRatioByRound() {
    Series contender = series(100, 10, 100, 10);
    Series baseline = series(50, 5, 50, 5);

    assertThat(contender.over(baseline).median()).isEqualTo(2);
  }

  private static Series series(double... figures) {
    return Series.of(Arrays.stream(figures).boxed().toList(), Double::doubleValue);
  }
}
