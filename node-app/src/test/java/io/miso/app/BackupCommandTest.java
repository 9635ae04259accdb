package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code miso backup}, and a node that starts from its result. */
@Timeout(120)
final class BackupCommandTest {

  @TempDir
  private Path directory;

  private final StringWriter errors = new StringWriter();

  @Test
  void restoredNode_hasTheBackup_andItsWritesDoNotHideThoseMadeAfterTheBackup() {
    Path backup = directory.resolve("backup");
    Path peerData = directory.resolve("peer");
    try (MisoNode original = LocalNodes.start(directory.resolve("original"));
        MisoNode peer = LocalNodes.start(peerData, original);
        Miso here = LocalNodes.function(original);
        Miso there = LocalNodes.function(peer)) {
      DaemonCluster.acquaint(List.of(here, there));
      sum(here).add(5);
      assertThat(backUp(original, backup)).as("%s", errors).isZero();
      sum(here).add(70);
      DaemonCluster.sync(here, 1);

      assertThat(backUp(original, backup)).isEqualTo(1);
      assertThat(errors.toString()).contains("is not an empty directory");
    }

    try (MisoNode restored = LocalNodes.start(backup);
        Miso here = LocalNodes.function(restored)) {
      assertThat(sum(here).add(1)).isEqualTo(6);
      try (MisoNode peer = LocalNodes.start(peerData, restored);
          Miso there = LocalNodes.function(peer)) {
        MisoProcess.await(
            "all three additions on both nodes",
            () -> sum(here).getValue() == 76 && sum(there).getValue() == 76);
      }
    }
  }

  private int backUp(MisoNode node, Path target) {
    String[] arguments = {"backup", target.toString(), "--node", LocalNodes.address(node)};
    return Commands.commandLine(arguments).setErr(new PrintWriter(errors, true)).execute(arguments);
  }

  private static PNCounter sum(Miso miso) {
    return miso.statefulObject().getPNCounter("sum");
  }
}
