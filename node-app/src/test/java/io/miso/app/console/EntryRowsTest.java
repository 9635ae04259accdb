package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.inspection.Excerpt;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class EntryRowsTest {
  private static final String FIRST = "[{\"key\":\"a\\\"},\",\"value\":9007199254740993}";
  private static final String BOTH = FIRST + ",{\"key\":true,\"value\":[{\"base64\":\"AA==\"}]}";
  private static final List<Map<String, String>> ROWS = List.of(
      Map.of("key", "\"a\\\"},\"", "value", "9007199254740993"),
      Map.of("key", "true", "value", "[{\"base64\":\"AA==\"}]"));

  @Test
  void members_keepTheirExactText() {
    assertThat(EntryRows.of(new Excerpt(BOTH + "]", false, OptionalInt.of(2)))).isEqualTo(ROWS);
  }

  @Test
  void truncatedExcerpt_hasOnlyItsCompleteEntries() {
    for (int length = 0; length < BOTH.length(); length++) {
      Excerpt excerpt = new Excerpt(BOTH.substring(0, length), true, OptionalInt.of(2));

      assertThat(EntryRows.of(excerpt))
          .as(excerpt.text())
          .isEqualTo(ROWS.subList(0, length < FIRST.length() ? 0 : 1));
    }
  }
}
