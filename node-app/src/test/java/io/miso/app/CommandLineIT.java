package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.Miso;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people and scripts type, against two daemons. */
final class CommandLineIT {
  private static final String HOSTILE = "=1+1 <b>'\"\\\n\u001b[31m\u202e\u05d0";
  private static final String HOSTILE_JSON = "\"=1+1 <b>'\\\"\\\\\\n\\u001b[31m\\u202e\u05d0\"";

  @TempDir
  private static Path directory;

  private static DaemonCluster cluster;

  @BeforeAll
  static void start() {
    cluster = DaemonCluster.start(2, directory, Map.of());
    // The first call between two cold JVMs can take longer than a command waits.
    try (Miso first = cluster.daemon(0).open("warm-up")) {
      first.statefulObject().getPNCounter("sum").add(1);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private record Ended(int code, String out, String err) {}

  /** In this process, which is quicker. Standard output is given back afterwards. */
  private static Ended miso(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(1, List.of("--node", "127.0.0.1:" + cluster.daemon(0).port()));
    String[] words = all.toArray(String[]::new);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream usual = System.out;
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    try {
      int code = Commands.commandLine(words).setErr(new PrintWriter(err, true)).execute(words);
      return new Ended(code, out.toString(StandardCharsets.UTF_8), err.toString());
    } finally {
      System.setOut(usual);
    }
  }

  private static String out(String... arguments) {
    Ended ended = miso(arguments);
    assertThat(ended.code()).as("%s: %s", List.of(arguments), ended.err()).isZero();
    return ended.out();
  }

  @ParameterizedTest
  @CsvSource({
    "add, GCounter, 5, 5",
    "add, PNCounter, -5, -5",
    "add, BoundedCounter, 5, 5",
    "add, GSet, text, [\"text\"]",
    "add, ORSet, 5, [5]",
    "add, RWSet, true, [true]",
    "assign, MVRegister, [1], [[1]]",
    "assign, LWWRegister, text, \"text\"",
    "assign, MaxRegister, 7, 7",
    "assign, MinRegister, 0.5, 0.5",
    "assign, EWFlag, true, true",
    "assign, DWFlag, true, true"
  })
  void everyType_isWrittenAndRead_inAnyObject_andInMaps(
      String command, String type, String value, String json) {
    String written = out(command, "types", type, value, "--type", type, "--object", "o", "--json");
    assertThat(written)
        .isEqualTo("{\"function\":\"types\",\"object\":\"o\",\"name\":\"" + type + "\",\"type\":\""
            + type + "\",\"value\":" + json + "}\n");
    assertThat(out("get", "types", type, "--object", "o", "--json")).isEqualTo(written);
    if (!type.equals("BoundedCounter")) {
      out(command, "types", "map", value, "-t", type, "-k", "in", "-k", type);
      assertThat(out("get", "types", "map", "-k", "in", "-k", type, "--json"))
          .endsWith("\"keys\":[\"in\",\"" + type + "\"],\"type\":\"" + type + "\",\"value\":" + json
              + "}\n");
    }
  }

  @Test
  void whatIsRemovedOrDeleted_isGone_andOnlyOnce() {
    out("add", "gone", "tags", "17", "--type", "ORSet", "--as", "text");
    out("add", "gone", "tags", "b");
    out("remove", "gone", "tags", "17");
    assertThat(out("get", "gone", "tags")).isEqualTo("b\n");
    assertThat(miso("remove", "gone", "tags", "17").code()).isEqualTo(1);
    out("add", "gone", "cart", "2", "--key", "milk");
    out("remove", "gone", "cart", "milk");
    assertThat(miso("get", "gone", "cart").code()).isEqualTo(1);
    out("delete", "gone", "tags");
    assertThat(miso("delete", "gone", "tags").code()).isEqualTo(1);
    assertThat(miso("delete", "gone").code()).isEqualTo(2);
    out("add", "gone", "again", "1");
    assertThat(out("delete", "gone", "--all")).isEqualTo("1\n");
  }

  @Test
  void end_isSetShownAndTakenAway_ofEveryTypeButOne() {
    out("add", "expiring", "total", "5");
    out("add", "expiring", "cart", "2", "--key", "milk");
    out("add", "expiring", "stock", "5", "--type", "BoundedCounter");
    for (String name : List.of("total", "cart")) {
      assertThat(out("expire", "expiring", name)).isEqualTo("never\n");
      String end = out("expire", "expiring", name, "10m");
      assertThat(Instant.parse(end.strip())).isAfter(Instant.now().plusSeconds(300));
      assertThat(out("expire", "expiring", name)).isEqualTo(end);
      assertThat(out("expire", "expiring", name, "never", "--json"))
          .endsWith("\"name\":\"" + name + "\",\"type\":\""
              + (name.equals("cart") ? "ORMap" : "PNCounter") + "\",\"expiresAtMs\":null}\n");
      assertThat(out("expire", "expiring", name, "2020-01-01T00:00:00Z"))
          .isEqualTo("2020-01-01T00:00:00Z\n");
      assertThat(miso("expire", "expiring", name, "10m").code()).isEqualTo(1);
    }
    out("add", "expiring", "basket", "2", "--key", "milk");
    out("add", "expiring", "basket", "1", "--key", "bread");
    assertThat(out("expire", "expiring", "basket", "2020-01-01T00:00:00Z", "--key", "milk"))
        .isEqualTo("2020-01-01T00:00:00Z\n");
    assertThat(out("expire", "expiring", "basket", "--key", "bread")).isEqualTo("never\n");
    assertThat(out("get", "expiring", "basket")).contains("bread").doesNotContain("milk");
    assertThat(miso("expire", "expiring", "stock", "10m").err())
        .isEqualTo("miso: 'stock' is a BoundedCounter, which cannot expire\n");
    assertThat(miso("expire", "expiring", "stock", "soon").code()).isEqualTo(2);
  }

  @Test
  void endOfAnObject_isSetShownAndTakenAway() {
    out("add", "whole", "total", "5");
    out("add", "whole", "cart", "2", "--key", "milk");
    assertThat(out("expire", "whole", "--all")).isEqualTo("never\n");
    assertThat(Instant.parse(out("expire", "whole", "--all", "10m").strip()))
        .isAfter(Instant.now().plusSeconds(300));
    assertThat(out("expire", "whole", "--all", "2100-01-01T00:00:00Z", "--json"))
        .endsWith("\"crdts\":2,\"expiresAtMs\":4102444800000}\n");
    assertThat(out("expire", "whole", "--all")).isEqualTo("2100-01-01T00:00:00Z\n");
    assertThat(out("expire", "whole", "--all", "never")).isEqualTo("never\n");
    assertThat(out("expire", "whole", "cart")).isEqualTo("never\n");
    for (Ended misuse : List.of(
        miso("expire", "whole"),
        miso("expire", "whole", "--all", "total"),
        miso("expire", "whole", "--all", "total", "10m"),
        miso("expire", "whole", "--all", "10m", "--key", "milk"))) {
      assertThat(misuse.code()).isEqualTo(2);
      assertThat(misuse.err()).contains("--all");
    }
    assertThat(out("expire", "whole", "--all", "2020-01-01T00:00:00Z"))
        .isEqualTo("2020-01-01T00:00:00Z\n");
    assertThat(miso("expire", "whole", "--all", "10m").code()).isEqualTo(1);

    out("add", "whole", "total", "5");
    out("add", "whole", "stock", "5", "--type", "BoundedCounter");
    assertThat(out("expire", "whole", "--all", "10m")).isEqualTo("never\n");
    assertThat(out("expire", "whole", "total")).isNotEqualTo("never\n");
  }

  @Test
  void whatCannotBeDone_isOneLine_andChangesNothing() {
    out("add", "wrong", "total", "5");
    for (Ended failed : List.of(
        miso("assign", "wrong", "total", "5"),
        miso("remove", "wrong", "total", "5"),
        miso("add", "wrong", "total", "5", "--type", "ORSet"),
        miso("get", "wrong", "total", "--key", "a"),
        miso("get", "wrong", "nothing"),
        miso("objects", "unknown"))) {
      assertThat(failed.code()).as(failed.err()).isEqualTo(1);
      assertThat(failed.err()).startsWith("miso: ").hasLineCount(1);
    }
    for (Ended misused : List.of(
        miso("add", "wrong", "total", "much"),
        miso("add", "wrong", "total", "0"),
        miso("add", "wrong", "new", "text"),
        miso("assign", "wrong", "new", "5"),
        miso("assign", "wrong", "new", "{\"a\":", "--as", "json", "--type", "LWWRegister"),
        miso("assign", "wrong", "new", "--jsn", "--type", "LWWRegister"),
        miso("assign", "wrong", "new", "perhaps", "--type", "EWFlag"))) {
      assertThat(misused.code()).as(misused.err()).isEqualTo(2);
    }
    assertThat(out("get", "wrong")).isEqualTo("NAME   TYPE       VALUE\ntotal  PNCounter  5\n");
  }

  @Test
  void hostileNames_leaveLinesAndJsonWhole() {
    out("add", HOSTILE, HOSTILE, HOSTILE, "--object", HOSTILE, "--type", "GSet", "--as", "text");

    assertThat(out("functions", "--json")).contains("{\"function\":" + HOSTILE_JSON + ",");
    assertThat(out("objects", HOSTILE, "--json"))
        .isEqualTo("{\"function\":" + HOSTILE_JSON + ",\"object\":" + HOSTILE_JSON
            + ",\"default\":false,\"crdts\":1}\n");
    assertThat(out("get", HOSTILE, HOSTILE, "--object", HOSTILE, "--json"))
        .isEqualTo("{\"function\":" + HOSTILE_JSON + ",\"object\":" + HOSTILE_JSON + ",\"name\":"
            + HOSTILE_JSON + ",\"type\":\"GSet\",\"value\":[" + HOSTILE_JSON + "]}\n");
    for (String page : List.of(
        out("functions"),
        out("objects", HOSTILE),
        out("status"),
        out("top", "--count", "1"),
        out("get", HOSTILE, "--object", HOSTILE))) {
      assertThat(page).doesNotContain("\u001b", "\u202e").contains("=1+1 <b>");
    }
  }

  @Test
  void manyObjects_areAllListed() {
    try (Miso miso = cluster.daemon(0).open("many")) {
      for (int i = 0; i < 2_500; i++) {
        miso.statefulObject("o" + i).getPNCounter("n").addAsync(1);
      }
      miso.statefulObject("last").getPNCounter("n").add(1);
      MisoProcess.await(
          "all objects", () -> out("objects", "many", "--json").lines().count() == 2_501);
    }
  }

  @Test
  void watch_tellsWhatIsThere_andWhatOthersChange() throws Exception {
    out("add", "watched", "total", "5");
    out("add", "watched", "totals", "1");
    String node = "127.0.0.1:" + cluster.daemon(0).port();
    try (Miso other = cluster.daemon(1).open("watched");
        MisoProcess watch = MisoProcess.start(
            directory, Map.of(), "watch", "watched", "total", "--count", "2", "--node", node)) {
      watch.awaitOutput("5\n");
      other.statefulObject().getPNCounter("total").add(2);
      assertThat(watch.awaitExit()).isZero();
      assertThat(watch.output()).isEqualTo("5\n7\n");
    }
  }

  /** As {@code head -1} does. */
  @Test
  void readerThatHasEnough_endsACommandQuietly() throws IOException, InterruptedException {
    String node = "127.0.0.1:" + cluster.daemon(0).port();
    Process process = MisoProcess.builder(
            List.of(), Main.class, directory, Map.of(), "top", "--interval", "1", "--node", node)
        .start();
    try {
      process.getInputStream().close();
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isZero();
      assertThat(process.getErrorStream().readAllBytes()).isEmpty();
    } finally {
      process.destroyForcibly();
    }
  }
}
