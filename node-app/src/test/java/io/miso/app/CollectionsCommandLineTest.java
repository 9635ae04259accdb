package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of {@code miso} on collections and bounded counters, on a node without a Redis port. */
@Isolated
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CollectionsCommandLineTest {
  private MisoNode node;

  @BeforeAll
  void start(@TempDir Path data) {
    node = LocalNodes.start(data);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  /** Runs a command that must succeed, and returns its output. */
  private String miso(String line) {
    CommandResult result = CommandResult.of(node, line.split(" "));
    assertThat(result.status()).as(result.output()).isZero();
    return result.output();
  }

  private void assertFails(int status, String message, String line) {
    CommandResult result = CommandResult.of(node, line.split(" "));
    assertThat(result.output()).contains(message);
    assertThat(result.status()).isEqualTo(status);
  }

  @Test
  void sortedSet_isScoredRankedAndPopped() {
    assertThat(miso("add game scores ada --score 5")).isEqualTo("5\n");
    assertThat(miso("add game scores ada --score -1.5")).isEqualTo("3.5\n");
    miso("assign game scores 17 --score 9");
    miso("assign game scores cy --score 1");

    assertThat(miso("get game scores --reverse --limit 2"))
        .isEqualTo("SCORE  MEMBER\n9      17\n3.5    ada\n");
    miso("remove game scores cy");
    assertThat(miso("pop game scores --last --json"))
        .contains("\"result\":{\"member\":\"17\",\"score\":9}");
    assertThat(miso("watch game scores --count 1 --json"))
        .contains(
            "\"type\":\"SortedSet\",\"value\":[{\"member\":\"ada\",\"score\":3.5}],\"size\":1");
    assertFails(2, "--score must be given", "add game scores ada");
    assertFails(2, "does not support --front", "add game scores ada --score 1 --front");
  }

  @Test
  void listsLogsAndHyperLogLogs_areShownUnderTheirTypes() {
    miso("add app jobs b --type List");
    assertThat(miso("add app jobs a --front")).isEqualTo("2\n");
    miso("add app feed old --type Log");
    String id = miso("add app feed new --max-length 1").strip();
    miso("add app visitors ada --type HyperLogLog");

    assertThat(miso("get app"))
        .containsPattern("jobs +List +\\[\"a\",\"b\"]")
        .containsPattern("feed +Log +\\[\\{\"id\":\"" + id + "\",\"element\":\"new\"}]")
        .containsPattern("visitors +HyperLogLog +1");
    assertThat(miso("pop app jobs")).isEqualTo("a\n");
    assertFails(1, "does not support 'pop'", "pop app feed");
  }

  @Test
  void ifAbsent_printsWhetherItWrote() {
    assertThat(miso("add once seen a --type ORSet --if-absent")).isEqualTo("true\n");
    assertThat(miso("add once seen a --if-absent")).isEqualTo("false\n");
    assertThat(miso("assign once owner ada --type LWWRegister --if-absent")).isEqualTo("true\n");
    assertThat(miso("assign once owner bo --if-absent")).isEqualTo("false\n");
    assertThat(miso("pop once seen")).isEqualTo("a\n");
  }

  @Test
  void rights_areTransferredAndSpread(@TempDir Path data) {
    try (MisoNode other = LocalNodes.start(data, node);
        Miso shop = EmbeddedMiso.of(other, "shop");
        Miso here = EmbeddedMiso.of(node, "shop")) {
      // Otherwise the first command would start the function, and wait only a second for its state.
      DaemonCluster.acquaint(List.of(here, shop));
      shop.statefulObject().getBoundedCounter("stock").add(90);
      DaemonCluster.sync(shop, 1);

      assertThat(miso("rights shop stock")).isEqualTo("0\n");
      assertThat(miso("spread shop stock")).isEqualTo("45\n");
      String id = other.nodeId();
      assertThat(miso("transfer shop stock " + id + " 5 --json"))
          .contains("\"value\":90,\"rights\":40");
      DaemonCluster.sync(here, 1);
      assertThat(shop.statefulObject().getBoundedCounter("stock").getRights()).isEqualTo(50);
      assertFails(1, "unknown node 'nobody'", "transfer shop stock nobody 1");
    }
  }

  @Test
  void import_restoresEveryCollectionWithItsTtl_andReplacesOthersOnlyWithExact(
      @TempDir Path directory) throws IOException {
    Path file = directory.resolve("export");
    Path again = directory.resolve("again");
    try (Miso function = EmbeddedMiso.of(node, "saved")) {
      StatefulObject object = function.statefulObject("o");
      IntStream.range(0, 40).forEach(i -> {
        object.getSortedSet("scores").put("m" + i, i == 0 ? Double.NEGATIVE_INFINITY : i / 4.0);
        object.getList("list").pushBack(i + "x".repeat(3_000));
        object.getLog("log").append("e" + i);
        object.withTtl(Duration.ofHours(1)).getHyperLogLog("visitors").add("v" + i);
      });
      object.getList("list").expireAfter(Duration.ofHours(2));
      miso("export saved -o " + file);

      object.delete();
      assertThat(miso("import " + file)).contains("4 changed");
      assertThat(miso("import " + file)).contains("0 changed");
      miso("export saved -o " + again);
      assertThat(again).hasSameTextualContentAs(file);

      object.getSortedSet("scores").put("extra", 1);
      object.getList("list").popFront();
      object.getLog("log").append("extra");
      object.getHyperLogLog("visitors").add("extra");
      assertFails(1, "'list' stays as it is", "import " + file);
      assertThat(object.getLog("log").size()).isEqualTo(41);
      assertThat(miso("import --exact " + file)).contains("4 changed");
      miso("export saved -o " + again);
      assertThat(again).hasSameTextualContentAs(file);
    }
  }

  @Test
  void import_comparesCollectionsThatAreInTemporaryFiles(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("export");
    Path again = directory.resolve("again");
    String padding = "x".repeat(100_000);
    try (Miso function = EmbeddedMiso.of(node, "spooled")) {
      StatefulObject object = function.statefulObject("o");
      for (int i = 0; i < 45; i++) {
        object.getSortedSet("scores").put(i + padding, i);
        object.getORSet("set").add(i + padding);
        object.getLog("log").append(i + padding);
      }
      miso("export spooled -o " + file);
      assertThat(miso("import " + file)).contains("0 changed");

      object.getSortedSet("scores").put(7 + padding, -1);
      object.getSortedSet("scores").put("extra", 1);
      object.getORSet("set").remove(7 + padding);
      object.getORSet("set").add("extra");
      assertThat(miso("import --exact " + file)).contains("2 changed");
      miso("export spooled -o " + again);
      assertThat(Files.mismatch(again, file)).isEqualTo(-1);

      object.getLog("log", 40).append("extra");
      assertFails(1, "does not get the entries that are older", "import " + file);
    }
  }

  @Test
  void import_restoresContinuousSpreading_andLogEntriesWithTheSameId(@TempDir Path directory)
      throws IOException {
    String lines = """
        {"format":"miso-export","version":1,"marker":"start"}
        {"function":"till","object":"o","name":"log","type":"Log","value":[{"id":"1-0","element":"a"},{"id":"1-0","element":"a"}]}
        {"function":"till","object":"o","name":"once","type":"BoundedCounter","value":5}
        {"function":"till","object":"o","name":"stock","type":"BoundedCounter","value":9,"spreadsContinuously":true}
        {"format":"miso-export","version":1,"marker":"end"}
        """;
    Path file = Files.writeString(directory.resolve("file"), lines);
    Path again = directory.resolve("again");

    assertThat(miso("import " + file)).contains("3 changed");
    assertThat(miso("import " + file)).contains("0 changed");
    miso("export till -o " + again);

    assertThat(again).hasContent(lines);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "SortedSet   | [{'member':1,'score':1}]                                  | member must be",
        "SortedSet   | [{'member':'a','score':{'number':'NaN'}}]                 | score must be",
        "Log         | [{'id':'2-0','element':1},{'id':'1-0','element':1}]       | previous id, 2-0",
        "Log         | [{'id':'1-0','value':1}]                                  | id and element",
        "PNCounter   | 1,'spreadsContinuously':true                              | only a Bounded",
        "BoundedCounter | 1,'spreadsContinuously':'yes'                          | true or false",
        "HyperLogLog | 5                                                         | registers",
        "HyperLogLog | {'base64':'eJwDAAAAAAE='}                                 | 16384 registers"
      })
  void invalidCollectionInAFile_isRejectedWithItsLine(
      String type, String value, String message, @TempDir Path directory) throws IOException {
    List<String> lines = List.of(
        "{'format':'miso-export','version':1}",
        "{'function':'bad','name':'n','type':'" + type + "','value':" + value + "}");
    Path file =
        Files.writeString(directory.resolve("file"), String.join("\n", lines).replace('\'', '"'));

    assertFails(1, message, "import " + file);
  }

  @Test
  void watchOfALog_repeatsItsEntries_unlessAskedForNewOnes() {
    miso("add app sales first -o till --type Log");

    assertThat(watchWhileAppending("")).hasSize(2).allMatch(line -> line.contains("first"));
    List<String> lines = watchWhileAppending(" --new-entries");
    assertThat(lines.get(0)).contains("first");
    assertThat(lines.get(1)).contains("later").doesNotContain("first");
  }

  private List<String> watchWhileAppending(String option) {
    CompletableFuture<String> output = CompletableFuture.supplyAsync(
        () -> miso("watch app sales -o till --count 2 --json" + option));
    CrdtKey key = new CrdtKey(new ObjectKey("app", "till"), "sales", CrdtType.LOG);
    MisoProcess.await("two lines", () -> {
      node.operations()
          .update(key, new Update.Append(Value.of("later"), 0))
          .toCompletableFuture()
          .join();
      return output.isDone();
    });
    return output.join().lines().filter(line -> line.startsWith("{")).toList();
  }
}
