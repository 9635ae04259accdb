package io.miso.app;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Keeps the manual's table of commands equal to the list that {@code miso help} prints. */
final class CommandTableTest {
  private static final Path PAGE = Path.of("..", "docs", "command-line.md");
  private static final String BEGIN = "<!-- generated: commands -->";
  private static final String END = "<!-- end -->";

  @Test
  void table_isGeneratedFromTheCurrentCommands() throws IOException {
    String block = Commands.commandLine().getSubcommands().values().stream()
        .filter(command -> !command.getCommandSpec().usageMessage().hidden())
        .map(CommandTableTest::row)
        .collect(joining("", BEGIN + "\n\n| Command | Purpose |\n|---|---|\n", "\n" + END));
    if (Boolean.getBoolean("miso.regenerate")) {
      String stale = Files.readString(PAGE);
      Files.writeString(
          PAGE, stale.replaceFirst("(?s)" + BEGIN + ".*?" + END, Matcher.quoteReplacement(block)));
    }

    assertThat(Files.readAllLines(PAGE))
        .withFailMessage(
            "docs/command-line.md is stale. Regenerate it with: mvn -pl tools -am test -Dtest=CommandTableTest -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.regenerate=true")
        .containsSequence(block.lines().toList());
  }

  private static String row(CommandLine command) {
    String[] header = command.getCommandSpec().usageMessage().header();
    String[] text =
        header.length > 0 ? header : command.getCommandSpec().usageMessage().description();
    return "| `" + command.getCommandName() + "` | " + text[0].replace("%n", "").strip() + " |\n";
  }
}
