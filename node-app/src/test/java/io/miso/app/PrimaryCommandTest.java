package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.node.primary.PrimaryCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(120)
final class PrimaryCommandTest {
  @Test
  void setsShowsAndRemovesAPrimary_whichSurvivesARestart(@TempDir Path data) {
    try (MisoNode node = LocalNodes.start(data)) {
      String name = node.settings().nodeName();
      assertThat(CommandResult.of(node, "primary").output()).contains("no function has a primary");
      CommandResult unknown = CommandResult.of(node, "primary", "jobs", "nobody");
      assertThat(unknown.status()).isOne();
      assertThat(unknown.output()).contains("has the name 'nobody'");
      assertThat(CommandResult.of(node, "primary", "jobs", "--force").status()).isEqualTo(2);

      assertThat(CommandResult.of(node, "primary", "jobs", name).output())
          .contains("has the primary '" + name + "', epoch 1");
    }
    try (MisoNode node = LocalNodes.start(data)) {
      MisoProcess.await(
          "the primary serves",
          () -> CommandResult.of(node, "status").output().contains("served here"));
      assertThat(CommandResult.of(node, "primary", "--json").output())
          .contains("\"function\":\"jobs\"", "\"epoch\":1");

      assertThat(CommandResult.of(node, "primary", "jobs", "--remove").output())
          .contains("has no primary");
    }
  }

  @Test
  void oneCommand_takesOverAllFunctionsOfADeadNode(@TempDir Path data) {
    try (MisoNode node = LocalNodes.start(
        data,
        Map.of(
            "miso.node-name",
            "b",
            "miso.functions.primaries",
            List.of("jobs=a", "locks=a", "other=c")))) {
      String[] suggested =
          PrimaryCommands.takeOver("a", "b").substring("miso ".length()).split(" ");

      assertThat(CommandResult.of(node, suggested).output())
          .contains("'jobs' has the primary 'b'", "'locks' has the primary 'b'")
          .doesNotContain("other");
      assertThat(CommandResult.of(node, suggested).output())
          .contains("no function has the primary 'a'");
      assertThat(CommandResult.of(node, "primary", "--from=c").status()).isEqualTo(2);
    }
  }
}
