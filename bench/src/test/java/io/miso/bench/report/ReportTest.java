package io.miso.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.miso.bench.comparison.Series;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportTest {
  @Test
  void run_leavesItsSamples_andSaysWhatItMissed(@TempDir Path out) throws Exception {
    Report report = report("x", out);
    AtomicInteger calls = new AtomicInteger();
    Turns<String, Integer> turns = new Turns<String, Integer>()
        .add("ours", calls::incrementAndGet)
        .add("theirs", () -> 4)
        .run(report, 1, 3);
    report.atLeast("a | b", turns.ratio("ours", "theirs", Integer::doubleValue), 0.8);

    assertThat(report.write()).isFalse();

    assertThat(out.resolve("benchmarks/x.md"))
        .content()
        .contains("`run x` at commit abc", "| a \\| b | 0.75 (0.5 to 1) |");
    JsonObject json = JsonParser.parseString(Files.readString(out.resolve("benchmarks/x.json")))
        .getAsJsonObject();
    assertThat(json.keySet()).contains("machine", "jdk", "commit", "settings");
    assertThat(json.get("targets").toString()).contains("at least 0.8", "\"met\":false");
    assertThat(json.get("samples")).hasToString("{\"a | b\":[0.5,0.75,1.0]}");
  }

  @Test
  void page_hasEveryResult_butNoTargets(@TempDir Path out) throws Exception {
    Report report = report("x", out);
    report.atLeast("pipelined", Series.of(3.1), 3);
    report.table("detail").row("a cell");
    assertThat(report.write()).isTrue();
    report.refused("objects", 0.3, "too many objects");

    assertThat(report.write()).isFalse();

    assertThat(out.resolve("benchmarks/x.md"))
        .content()
        .containsSubsequence(
            "| pipelined | 3.1 |", "| objects | refused: too many objects |", "| a cell |")
        .doesNotContain("at least", "missed");
  }

  @Test
  void renewedPage_keepsAllButThePartOfOneExperiment_andItsLineEnds() {
    String page = Page.renewed(Page.renewed("text\r\n", "x-y", "other"), "x", "old") + "more";

    assertThat(Page.renewed(page, "x", "$1\nnew")).isEqualTo(page.replace("old", "$1\r\nnew"));
  }

  @Test
  void partWithoutAnEnd_isRefused() {
    assertThatThrownBy(() -> Page.renewed("<!-- measured: x -->\ntext", "x", "new"))
        .hasMessageContaining("<!-- end: x -->");
  }

  @Test
  void figures_haveThreeDigits_andCountsAll() {
    assertThat(Stream.of(1453966.0, 0.012345, 99.99, 0.0, 1453966).map(Table::text))
        .containsExactly("1,450,000", "0.0123", "100", "0", "1,453,966");
  }

  private static Report report(String name, Path out) {
    return new Report(Map.ofEntries(
        Map.entry("BENCH_NAME", name),
        Map.entry("BENCH_OUT", out.toString()),
        Map.entry("BENCH_COMMIT", "abc"),
        Map.entry("BENCH_COMMAND", "run " + name)));
  }
}
