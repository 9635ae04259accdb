package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the pages in docs/guides show the code that {@code .ci/guides/run} runs. */
final class GuideCodeTest {
  private static final int MAX_LINES = 15;
  private static final int MAX_COLUMNS = 100;

  /** A code block, with the link to its source file if the preceding paragraph is one. */
  private static final Pattern BLOCK = Pattern.compile(
      "(?:^\\[\\w+]\\((\\S+)\\):\n\n)?^```(\\w*)\n(.*?)\n```$", Pattern.MULTILINE | Pattern.DOTALL);

  private static final Pattern HEADER =
      Pattern.compile("\\A(?:(?:(?:package|import|from) .*)?\n)+");

  static List<Path> guides() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../docs/guides"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("guides")
  void everyBlock_isAShortSourceFileWithoutItsImports(Path guide) throws IOException {
    for (MatchResult block : blocks(guide)) {
      assertThat(block.group(1)).as("the link above%n%s", block.group()).isNotNull();
      String source = Files.readString(guide.resolveSibling(block.group(1)));
      String core = HEADER.matcher(source).replaceFirst("").stripTrailing();

      assertThat(block.group(3)).as(block.group(1)).isEqualTo(core);
      assertThat(core.lines())
          .as(block.group(1))
          .hasSizeLessThanOrEqualTo(MAX_LINES)
          .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(MAX_COLUMNS));
    }
  }

  @ParameterizedTest
  @MethodSource("guides")
  void everyGuide_hasAllLanguagesAndCoversPartitions(Path guide) throws IOException {
    List<String> languages = blocks(guide).stream().map(block -> block.group(2)).toList();

    assertThat(String.join(" ", languages)).matches("(java ts python ?)+");
    assertThat(Files.readString(guide))
        .contains("# During a partition", "# After the partition", "# With a Redis client");
    assertThat(Files.readString(Path.of("../docs/README.md")))
        .contains("(guides/" + guide.getFileName() + ")");
  }

  /** Returns all blocks except the shell commands, which {@code ManualCommandsTest} runs. */
  private static List<MatchResult> blocks(Path guide) throws IOException {
    return BLOCK
        .matcher(Files.readString(guide))
        .results()
        .filter(block -> !block.group(2).equals("bash"))
        .toList();
  }
}
