package io.miso.app.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.conformance.Driver.Answer;
import io.miso.app.conformance.Expectation.Kind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ExpectationTest {

  private static boolean isMet(@Nullable Object expected, String answer) {
    return isMet(Kind.GIVES, expected, answer);
  }

  private static boolean isMet(Kind kind, @Nullable Object expected, String answer) {
    Object value = Protocol.read("{\"answer\": " + answer + "}").get("answer");
    return new Expectation(kind, expected).difference(new Answer(value, null)).isEmpty();
  }

  @Test
  void numbers_areEqualInEveryForm() {
    assertThat(isMet(5, "5.0")).isTrue();
    assertThat(isMet(Map.of("$int64", "5"), "5")).isTrue();
    assertThat(isMet(Map.of("$double", "-0.0"), "0")).isTrue();
    assertThat(isMet(Map.of("$int64", "9007199254740993"), "9007199254740992")).isFalse();
    assertThat(isMet(5, "\"5\"")).isFalse();
    assertThat(isMet(null, "0")).isFalse();
  }

  @Test
  void elements_haveNoOrder_butCountAndHaveOneInside() {
    assertThat(isMet(List.of(1, 2), "[2, 1]")).isTrue();
    assertThat(isMet(List.of(1, 2), "[2, 1, 1]")).isFalse();
    assertThat(isMet(List.of(List.of(1, 2)), "[[2, 1]]")).isFalse();
  }

  @Test
  void elements_haveAnOrderWhereTheScenarioSaysSo() {
    assertThat(isMet(Kind.IN_ORDER, List.of(1, 2), "[1.0, 2]")).isTrue();
    assertThat(isMet(Kind.IN_ORDER, List.of(1, 2), "[2, 1]")).isFalse();
  }

  @Test
  void range_includesItsBounds() {
    assertThat(isMet(Kind.BETWEEN, List.of(1, 2), "1")).isTrue();
    assertThat(isMet(Kind.BETWEEN, List.of(1, 2), "2")).isTrue();
    assertThat(isMet(Kind.BETWEEN, List.of(1, 2), "0")).isFalse();
    assertThat(isMet(Kind.BETWEEN, List.of(1, 2), "3")).isFalse();
    assertThat(isMet(Kind.BETWEEN, List.of(1, 2), "null")).isFalse();
  }

  @Test
  void error_meetsNoValue_andNoValueAnError() {
    Answer refused = new Answer(null, Map.of("kind", "WrongType", "message", "m"));

    assertThat(new Expectation(Kind.FAILS, Map.of("kind", "WrongType")).difference(refused))
        .isEmpty();
    assertThat(new Expectation(Kind.FAILS, Map.of("kind", "OutOfRange")).difference(refused))
        .hasValueSatisfying(text -> assertThat(text).contains("OutOfRange", "WrongType"));
    assertThat(Expectation.DONE.difference(refused)).isPresent();
    assertThat(new Expectation(Kind.FAILS, Map.of("kind", "WrongType"))
            .difference(new Answer(1, null)))
        .isPresent();
  }
}
