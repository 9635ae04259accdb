package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class JsonPointerTest {
  @Test
  void anyTokens_surviveTheTextForm() {
    Random random = new Random(1);
    for (int run = 0; run < 2_000; run++) {
      List<String> tokens = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        StringBuilder token = new StringBuilder();
        random.ints(random.nextInt(5), 0, 5).forEach(at -> token.append("~/01a".charAt(at)));
        tokens.add(token.toString());
      }
      assertThat(JsonPointer.parse(JsonPointer.of(tokens).toString()).tokens()).isEqualTo(tokens);
    }
  }

  @Test
  void malformedText_isRefused() {
    for (String text : List.of("a", "/~", "/~2", "/\ud800", "/a".repeat(33))) {
      assertThatIllegalArgumentException().isThrownBy(() -> JsonPointer.parse(text));
    }
  }

  @Test
  void anIndex_isADecimalNumberWithoutLeadingZeros() {
    Value value = Value.object(Map.of("", Value.array(List.of(Value.of(7), Value.nullValue()))));
    assertThat(JsonPointer.parse("//0").find(value)).contains(Value.of(7));
    assertThat(JsonPointer.parse("//1").find(value)).contains(Value.nullValue());
    for (String text : List.of("//2", "//01", "//-", "//+1", "//1e0", "//99999999999", "//0/a")) {
      assertThat(JsonPointer.parse(text).find(value)).as(text).isEmpty();
    }
  }
}
