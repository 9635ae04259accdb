package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.MisoNode;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.recovery.aside.ExportFile;
import io.miso.sdk.Miso;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(120)
final class SetAsideCommandTest {
  private static final PNCounter HUNDRED =
      PNCounter.empty().add(new ReplicaId(1, 2, 3), 100).state();

  @TempDir
  private Path directory;

  private static CrdtKey key(String function, String name) {
    return new CrdtKey(ObjectKey.defaultOf(function), name, CrdtType.PNCOUNTER);
  }

  private static String run(MisoNode node, int status, String words) {
    CommandResult result = CommandResult.of(node, words.split(" ", -1));
    assertThat(result.status()).as(result.output()).isEqualTo(status);
    return result.output();
  }

  @Test
  void valuesOfAnEarlierStart_areShown_restored_andDiscarded() throws IOException {
    LocalNodes.start(directory).close();
    ExportFile.write(
        ExportFile.in(directory, new NodeId(1, 2), 0),
        Map.of(
            key("kept", "sales"),
            HUNDRED,
            key("kept", "taken"),
            HUNDRED,
            key("other", "sales"),
            HUNDRED));

    try (MisoNode node = LocalNodes.start(directory);
        Miso function = LocalNodes.function(node)) {
      function.statefulObject().getPNCounter("sales").add(11);
      function.statefulObject().getGCounter("taken").add(1);
      assertThat(run(node, 0, "status")).contains("set aside  3 values", "miso set-aside");
      assertThat(run(node, 0, "status --json")).contains("\"setAside\":{\"values\":3,");
      assertThat(run(node, 0, "set-aside"))
          .contains(
              "set aside: PNCounter 'sales' of function 'kept', its default object: 100\n",
              "3 values set aside");
      assertThat(run(node, 0, "set-aside other --json"))
          .hasLineCount(1)
          .contains("\"preview\":\"100\"");
      assertThat(run(node, 2, "set-aside --restore --discard")).contains("only one");
      assertThat(run(node, 1, "set-aside kept sales typo"))
          .contains("1 value set aside", "no value named 'typo';");
      assertThat(run(node, 1, "set-aside --discard other taken"))
          .contains("no value named 'taken'");
      assertThat(run(node, 1, "set-aside --restore sales")).contains("no value of that function");

      assertThat(run(node, 1, "set-aside --restore kept"))
          .contains("not restored: PNCounter 'taken'", "restored 1 value; 1 value still set aside");
      assertThat(function.statefulObject().getPNCounter("sales").getValue()).isEqualTo(111);
      assertThat(run(node, 0, "set-aside --discard kept taken")).contains("discarded 1 value");
      assertThat(run(node, 0, "set-aside --restore --json")).contains("\"done\":1");
      assertThat(run(node, 0, "get other sales")).contains("100");
      assertThat(run(node, 0, "status")).doesNotContain("set aside");
    }
  }

  @Test
  void restorationWithoutAPeer_succeedsWithAWarning_andKeepsTheValueSetAside() throws IOException {
    Path data = directory.resolve("node");
    try (MisoNode node = LocalNodes.start(data);
        Miso function = LocalNodes.function(node)) {
      try (MisoNode peer = LocalNodes.start(directory.resolve("peer"), node);
          Miso other = LocalNodes.function(peer)) {
        other.statefulObject().getPNCounter("sales").add(11);
        assertThat(other.statefulObject().sync(Duration.ofSeconds(30)).acknowledged())
            .hasSize(1);
      }
      ExportFile.write(
          ExportFile.in(data, new NodeId(1, 2), 0), Map.of(key("kept", "sales"), HUNDRED));

      assertThat(run(node, 0, "set-aside --restore"))
          .contains(
              "unconfirmed: PNCounter 'sales'",
              "restored 1 value\n",
              "warning: the node keeps 1 restored value set aside");
      assertThat(run(node, 0, "set-aside --restore --json")).contains("\"unconfirmed\":1");
      assertThat(function.statefulObject().getPNCounter("sales").getValue()).isEqualTo(111);
      assertThat(run(node, 0, "set-aside")).contains("1 value set aside");
    }
  }
}
