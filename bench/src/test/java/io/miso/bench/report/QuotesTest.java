package io.miso.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotesTest {
  @TempDir
  Path folder;

  @BeforeEach
  void storeResults() throws IOException {
    Files.writeString(folder.resolve("x.json"), """
        {"targets":[{"what":"get (a.b)","reached":"9 (8 to 11)"},{"what":"set (a.b)","reached":"1,200"},
                    {"what":"full","reached":"refused: too many"}],
         "tables":[{"head":["server","phase","ms"],"rows":[["a","cold","7 / 9"],["a","warm","0.5 / 2"]]}]}
        """);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '=', textBlock = """
      {{x | get (a.b)}} s        = 9 s
      {{x | * (a.b)}}            = 9 to 1,200
      {{x | a; warm | ms}}       = 0.5
      {{x | a | ms | 2}}         = 2 to 9
      """)
  void placeholder_becomesAMedianOrARange(String template, String text) {
    assertThat(new Quotes(folder).fill(template)).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "x | get", "x | full", "x | a | s", "x | a | ms | 3"})
  void placeholderWithoutAFigure_isRefused(String placeholder) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Quotes(folder).fill("{{" + placeholder + "}}"))
        .withMessageContaining(placeholder);
  }

  @Test
  void readmeAndSummary_quoteTheStoredResults() throws IOException {
    Map<Path, String> pages = new Documents(Path.of("../docs")).quotingPages();

    assertThat(pages).hasSize(2);
    pages.forEach((page, text) -> assertThat(page)
        .as("edit the page's template in docs/benchmarks, and run ./miso bench quotes")
        .hasContent(text));
  }
}
