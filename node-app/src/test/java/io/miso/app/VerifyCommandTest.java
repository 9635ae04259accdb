package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(120)
final class VerifyCommandTest {
  @TempDir
  private Path directory;

  @Test
  void succeeds_onlyIfAPeerWasComparedAndIsEqual() {
    try (MisoNode node = LocalNodes.start(directory.resolve("node"));
        Miso here = LocalNodes.function(node)) {
      try (MisoNode peer = LocalNodes.start(directory.resolve("peer"), node);
          Miso there = LocalNodes.function(peer)) {
        DaemonCluster.acquaint(List.of(here, there));
        here.statefulObject().getPNCounter("sum").add(5);

        MisoProcess.await("equal nodes", () -> {
          CommandResult result = CommandResult.of(node, "verify", "--json");
          assertThat(result.output()).contains("\"differing\":0");
          return result.status() == 0 && result.output().contains("\"result\":\"equal\"");
        });

        CommandResult unknown = CommandResult.of(node, "verify", "other");
        assertThat(unknown.status()).isOne();
        assertThat(unknown.output()).contains("no peer shares the function 'other'");
      }

      CommandResult alone = CommandResult.of(node, "verify", "kept");
      assertThat(alone.status()).isOne();
      assertThat(alone.output()).contains("not compared: offline");
      assertThat(CommandResult.of(node, "verify", "--timeout", "0").status()).isEqualTo(2);
    }
  }
}
