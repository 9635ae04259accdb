package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(120)
final class VotersCommandTest {
  @Test
  void namesTheMissingVoters_andResetsNothingWithoutThem(@TempDir Path data) {
    try (MisoNode node = LocalNodes.start(
        data, Map.of("miso.node-name", "a", "miso.failover.voters", List.of("a", "b", "c")))) {
      MisoProcess.await(
          "the voter reports",
          () -> CommandResult.of(node, "voters").output().contains("waiting for b, c"));
      assertThat(CommandResult.of(node, "status").output())
          .contains("NO FAILOVER IS POSSIBLE")
          .containsPattern("b +unreachable");
      assertThat(CommandResult.of(node, "voters", "--json").output())
          .contains("{\"name\":\"a\",\"state\":\"waiting\"}");

      CommandResult reset = CommandResult.of(node, "voters", "--reset");
      assertThat(reset.status()).isOne();
      assertThat(reset.output()).contains("Start b, c with");
    }
  }
}
