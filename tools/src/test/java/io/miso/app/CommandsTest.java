package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.NodeEnvironment;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class CommandsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int execute(String... arguments) {
    CommandLine commandLine = Commands.commandLine();
    commandLine.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    return commandLine.execute(arguments);
  }

  @Test
  void help_listsTheCommandsForPeople() {
    assertThat(execute("help")).isZero();
    assertThat(out.toString())
        .contains("demo", "node", "status", "get", "add")
        .doesNotContain("demo-function");
  }

  @Test
  void nodeHelp_listsItsVariables() {
    assertThat(execute("help", "node")).isZero();
    assertThat(out.toString()).contains(NodeEnvironment.variables());
  }

  @Test
  void help_namesExitCodes_alsoThatOfOneCommand() {
    assertThat(execute("help")).isZero();
    assertThat(execute("help", "get")).isZero();
    assertThat(out.toString().split("Exit codes:", -1)).hasSize(3);
    assertThat(out.toString()).contains("3   unconfirmed");
  }

  /** Only its own classes are read, which must make no difference to who types it. */
  @Test
  void quickStart_readsTheCommandThatIsMeant() {
    assertThat(Commands.commandLine("status", "-h").getSubcommands()).containsOnlyKeys("status");
    assertThat(Commands.commandLine("-h").getSubcommands())
        .containsKeys("status", "top", "help", "demo", "generate-completion");
  }

  @Test
  void noCommand_isWrongUsage() {
    assertThat(execute()).isEqualTo(2);
    assertThat(err.toString()).contains("Usage: miso");
  }

  @Test
  void amountOfZero_isWrongUsage() {
    assertThat(execute("add", "function", "name", "0")).isEqualTo(2);
    assertThat(err.toString()).contains("the amount must not be 0");
  }

  @Test
  void emptyNames_areWrongUsageOfThatArgument() {
    assertThat(execute("add", "", "c", "1")).isEqualTo(2);
    assertThat(err.toString())
        .contains("FUNCTION", "must not be empty")
        .doesNotContain("MISO_FUNCTION_NAME");
    assertThat(execute("get", "f", "")).isEqualTo(2);
    assertThat(err.toString()).contains("NAME");
  }

  @Test
  void negativeAmount_isNoOption() {
    CommandLine.ParseResult parsed =
        Commands.commandLine().parseArgs("add", "function", "name", "-5", "-n", "x:1");
    assertThat(parsed.subcommand().matchedPositionalValue(2, 0L)).isEqualTo(-5L);
  }

  @Test
  void argumentsThatBeginWithAnAtSign_areTakenAsTyped(@TempDir Path directory) throws IOException {
    String file = "@" + Files.writeString(directory.resolve("ann"), "something else");
    for (String word : List.of(file, "@@bob")) {
      CommandLine.ParseResult add =
          Commands.commandLine("add").parseArgs("add", word, word, word).subcommand();

      for (int position = 0; position < 3; position++) {
        assertThat(add.matchedPositionalValue(position, "")).isEqualTo(word);
      }
    }
  }

  @Test
  void chunkSizeOfZero_isWrongUsage() {
    assertThat(execute("demo", "--chunk-size", "0")).isEqualTo(2);
    assertThat(err.toString()).contains("--chunk-size must be at least 1");
  }

  @Test
  void partitionDemo_hasItsReleasedNameToo() {
    for (String name : List.of("--partition", "--cut")) {
      assertThat(execute("demo", name, "--nodes", "2")).isEqualTo(2);
    }
    assertThat(err.toString().split("--partition takes no other option", -1)).hasSize(3);
  }

  @Test
  void sitesDemo_takesNoOtherOption() {
    assertThat(execute("demo", "--sites", "--redis")).isEqualTo(2);
    assertThat(err.toString()).contains("--sites takes no other option");
  }

  @Test
  void missingInput_isOneLineThatNamesTheFile() {
    assertThat(execute("demo", "--input", "/does/not/exist")).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("miso: /does/not/exist does not exist")
        .hasLineCount(1);
  }

  @Test
  void noNodeToAsk_isOneLineThatSaysWhatToDo() {
    // Port 1 (tcpmux) has no listener on a machine that runs tests.
    assertThat(execute("status", "--node", "127.0.0.1:1")).isEqualTo(1);
    assertThat(err.toString())
        .contains("no node answers at 127.0.0.1:1", "./miso node")
        .hasLineCount(1);
  }

  @Test
  void nameOfANodeThatDoesNotResolve_isSaidToBeThat() {
    assertThat(execute("status", "--node", "no-such-host.invalid")).isEqualTo(1);
    assertThat(err.toString())
        .contains("the name 'no-such-host.invalid' does not resolve")
        .doesNotContain("no node answers")
        .hasLineCount(1);
    assertThat(execute("get", "f", "n", "--node", "no-such-host.invalid")).isEqualTo(1);
    assertThat(err.toString()).doesNotContain("no node answers");
  }
}
