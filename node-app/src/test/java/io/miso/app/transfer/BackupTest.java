package io.miso.app.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.miso.app.export.Content;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.Expiry;
import io.miso.app.export.ExportReader;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.app.value.TypedPlace;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Element;
import io.miso.sdk.Miso;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The commands {@code export} and {@code import} with real files, and a node in this process. Each test has its own function. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BackupTest {
  private static final String START = json("{'format':'miso-export','version':1,'marker':'start'}");
  private static final String END = json("{'format':'miso-export','version':1,'marker':'end'}");
  private static final String INCOMPLETE = END.replace("end", "incomplete");
  private static final String RELEASED_HEADER = json("{'format':'miso-export','version':1}");
  private static final Instant LATER = Instant.parse("2200-01-01T00:00:00.123Z");

  @TempDir
  private Path directory;

  private MisoNode node;

  @BeforeAll
  void start() {
    node = newNode();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private static MisoNode newNode() {
    return MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(
            Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
        .withFallback(ConfigFactory.load())));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String line(String function, String members) {
    return json("{'function':'" + function + "','object':'o'," + members + "}");
  }

  private Miso open(String function) {
    return Exporter.open(new Address(node.host(), node.port()), function);
  }

  private static int run(MisoNode node, Callable<Integer> command, String... arguments)
      throws Exception {
    List<String> all = new ArrayList<>(List.of("--node", node.host() + ":" + node.port()));
    all.addAll(List.of(arguments));
    new CommandLine(command).parseArgs(all.toArray(String[]::new));
    return command.call();
  }

  private void restore(List<String> lines, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add(Files.write(directory.resolve("in"), lines).toString());
    assertThat(run(node, new ImportCommand(), arguments.toArray(String[]::new))).isZero();
  }

  private List<String> backUp(String function) throws Exception {
    Path file = directory.resolve("out");
    assertThat(run(node, new ExportCommand(), function, "-o", file.toString())).isZero();
    return Files.readAllLines(file);
  }

  @Test
  void failedExport_keepsThePreviousFile() throws Exception {
    Path file = Files.writeString(directory.resolve("backup"), "old");
    try (Miso miso = open("deleted")) {
      miso.statefulObject().getPNCounter("n").add(1);
      miso.statefulObject().delete();
    }

    for (String function : List.of("unknown", "deleted")) {
      assertThatThrownBy(() -> run(node, new ExportCommand(), function, "-o", file.toString()))
          .isInstanceOf(UserFailure.class)
          .hasMessage("the export is incomplete, so " + file + " was not written");
    }
    assertThat(file).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("backup");
  }

  @Test
  void incompleteExport_isSavedBesideThePreviousFile() throws Exception {
    List<String> lines =
        List.of(START, line("part", "'name':'n','type':'GCounter','value':1"), END);
    restore(lines);
    Path file = Files.writeString(directory.resolve("backup"), "old");

    assertThatThrownBy(
            () -> run(node, new ExportCommand(), "part", "unknown", "-o", file.toString()))
        .hasMessageEndingWith("backup.incomplete");

    assertThat(file).hasContent("old");
    assertThat(Files.readAllLines(directory.resolve("backup.incomplete")))
        .containsExactly(START, lines.get(1), INCOMPLETE);
  }

  @Test
  void incompleteExport_isRefusedWithExact_andMergedWithout() throws Exception {
    String omitted = line("omits", "'name':'a','type':'GCounter','value':1");
    String saved = line("omits", "'name':'b','type':'GCounter','value':2");
    restore(List.of(START, omitted, END));

    for (List<String> lines :
        List.of(List.of(START, saved, INCOMPLETE), List.of(START, saved, INCOMPLETE, START, END))) {
      assertThatThrownBy(() -> restore(lines, "--exact"))
          .isInstanceOf(UserFailure.class)
          .hasMessageContaining("line 3: the export is incomplete, so --exact could delete");
    }
    assertThat(backUp("omits")).containsExactly(START, omitted, END);

    restore(List.of(START, saved, INCOMPLETE));
    assertThat(backUp("omits")).containsExactly(START, omitted, saved, END);
  }

  @Test
  void nodeWithoutData_doesNotReplaceABackup() throws Exception {
    List<String> lines = List.of(START, line("f", "'name':'n','type':'GCounter','value':1"), END);
    Path file = Files.write(directory.resolve("backup"), lines);
    try (MisoNode empty = newNode()) {
      assertThatThrownBy(() -> run(empty, new ExportCommand(), "-o", file.toString()))
          .hasMessageContaining("has no data");
      assertThat(Files.readAllLines(file)).isEqualTo(lines);

      Files.delete(file);
      assertThat(run(empty, new ExportCommand(), "-o", file.toString())).isZero();
      assertThat(run(empty, new ExportCommand(), "-o", file.toString())).isZero();
      assertThat(Files.readAllLines(file)).containsExactly(START, END);
    }
  }

  @Test
  void truncatedExport_changesNothing() {
    assertThatThrownBy(() ->
            restore(List.of(START, line("truncated", "'name':'n','type':'GCounter','value':1"))))
        .hasMessageContaining("the export is truncated")
        .hasMessageContaining(INCOMPLETE);
    try (Miso miso = open("truncated")) {
      assertThat(miso.statefulObject("o").list()).isEmpty();
    }
  }

  @Test
  void expiryTimes_ofCrdtsAndOfFields_surviveImportAndExport() throws Exception {
    List<String> lines = List.of(
        START,
        line("ttl", "'name':'counter','type':'PNCounter','value':0,'expiresAt':'" + LATER + "'"),
        line(
            "ttl",
            "'name':'map','type':'ORMap','value':["
                + "{'key':'a','type':'PNCounter','value':2,'expiresAt':'2150-01-01T00:00:00Z'},"
                + "{'key':'b','type':'ORSet','value':['x']},"
                + "{'key':'c','type':'ORMap','value':[{'key':1,'type':'EWFlag','value':true}],"
                + "'expiresAt':'2160-01-01T00:00:00Z'}],'expiresAt':'" + LATER + "'"),
        line("ttl", "'name':'permanent','type':'LWWRegister','value':'x'"),
        END);

    restore(lines);
    try (Miso miso = open("ttl")) {
      StatefulObject object = miso.statefulObject("o");
      assertThat(object.getPNCounter("counter").expiresAt()).contains(LATER);
      assertThat(object.getORMap("map").getPNCounter("a").expiresAt())
          .contains(Instant.parse("2150-01-01T00:00:00Z"));
    }
    assertThat(backUp("ttl")).isEqualTo(lines);
    restore(lines, "--exact");
    assertThat(backUp("ttl")).isEqualTo(lines);
  }

  @Test
  void mapWithMoreFieldsThanABatch_keepsEveryExpiryTime() throws Exception {
    String fields = IntStream.range(0, ObjectSnapshot.MAX_CRDTS + 10)
        .mapToObj(key -> "{'key':%d,'type':'GCounter','value':1,'expiresAt':'%s'}"
            .formatted(key, LATER.plusSeconds(key)))
        .collect(Collectors.joining(","));
    List<String> lines =
        List.of(START, line("many", "'name':'m','type':'ORMap','value':[" + fields + "]"), END);

    restore(lines);

    assertThat(backUp("many")).isEqualTo(lines);
  }

  @Test
  void expiredData_isNotRevived() throws Exception {
    String expired = "'expiresAt':'2001-01-01T00:00:00Z'";
    String live = "{'key':'live','type':'GCounter','value':1}";
    restore(List.of(
        START,
        line("expired", "'name':'session','type':'LWWRegister','value':'x'," + expired),
        line(
            "expired",
            "'name':'m','type':'ORMap','value':[{'key':'old','type':'GCounter','value':1," + expired
                + "}," + live + "]"),
        END));

    assertThat(backUp("expired"))
        .containsExactly(
            START, line("expired", "'name':'m','type':'ORMap','value':[" + live + "]"), END);
  }

  /** The node still listed the counter when the export began. */
  @Test
  void counterThatHasJustExpired_isNotExportedAsAPermanentZero() throws IOException {
    try (Miso miso = open("just")) {
      StatefulObject object = miso.statefulObject("o");
      object.getPNCounter("n").add(1);
      object.getPNCounter("n").expireAfter(Duration.ofMillis(20));
      Instant end = Instant.now().plusMillis(21);
      assertThat(Stopwatch.await(Duration.ofSeconds(10), () -> Instant.now().isAfter(end)))
          .isTrue();

      List<String> read = new ArrayList<>();
      ObjectSnapshot.read(
          new ExpiryLookup(object, names -> object.list()),
          Map.of("n", CrdtKind.PNCOUNTER),
          (name, kind, reading) -> read.add(name));

      assertThat(read).isEmpty();
    }
  }

  @Test
  void operationOfAnotherType_fails_insteadOfUsingADefaultType() {
    try (Miso miso = open("types")) {
      StatefulObject object = miso.statefulObject("o");
      TypedPlace<String> map = new TypedPlace<>(object, "m", CrdtKind.OR_MAP, "'m'");

      assertThatThrownBy(() -> map.add(1)).hasMessageEndingWith("expected a counter");
      assertThatThrownBy(() -> map.add(Element.of(1))).hasMessageEndingWith("expected a set");
      assertThatThrownBy(() -> map.assign(true)).hasMessageEndingWith("expected a flag");
      assertThatThrownBy(() -> map.assign(Element.of(1))).hasMessageEndingWith("register");
      assertThat(object.list()).isEmpty();
    }
  }

  /** The columns are years. An empty one means no expiry time. */
  @ParameterizedTest
  @CsvSource({
    "current, --max-line-size=1,     , 2200,     ",
    "current, --exact,               , 2200, 2200",
    "current, --max-line-size=1, 2100, 2200, 2200",
    "current, --max-line-size=1, 2300, 2200, 2300",
    "current, --exact,           2300, 2200, 2200",
    "current, --max-line-size=1, 2100,     ,     ",
    "0.2.0,   --longest-line=1,  2100,     , 2100",
    "0.2.0,   --exact,           2100,     , 2100"
  })
  void existingValue_getsTheExpiryTimeOfTheFile_unlessItExpiresLaterOrNever(
      String format, String option, String onNode, String inFile, String expected)
      throws Exception {
    String function = String.join("-", format, option, onNode, inFile);
    restore(List.of(START, counterAndField(function, onNode), END));

    restore(
        format.equals("current")
            ? List.of(START, counterAndField(function, inFile), END)
            : List.of(RELEASED_HEADER, counterAndField(function, inFile)),
        option);

    assertThat(String.join("\n", backUp(function))).contains(counterAndField(function, expected));
  }

  @Test
  void mergingImport_keepsPersistedData_andGivesNewDataItsTtl() throws Exception {
    try (Miso miso = open("persisted")) {
      StatefulObject object = miso.statefulObject("o");
      ORSet<String> cart = object.getORSet("cart");
      ORMap<String> map = object.getORMap("map");
      cart.add("milk");
      cart.expireAt(LATER);
      for (String key : List.of("kept", "removed")) {
        map.getORSet(key).add("milk");
        map.getORSet(key).expireAt(LATER);
      }
      object.getORSet("emptied").add("milk");
      object.getORSet("emptied").expireAt(LATER);
      List<String> backup = backUp("persisted");
      for (ORSet<String> set : List.of(cart, map.getORSet("kept"))) {
        set.persist();
        set.add("tea");
        set.remove("milk");
      }
      map.remove("removed");
      object.getORSet("emptied").remove("milk");

      restore(backup);

      for (ORSet<String> set : List.of(cart, map.getORSet("kept"))) {
        assertThat(set.getValue()).containsExactlyInAnyOrder("milk", "tea");
        assertThat(set.expiresAt()).isEmpty();
      }
      assertThat(map.getORSet("removed").expiresAt()).contains(LATER);
      assertThat(object.getORSet("emptied").expiresAt()).contains(LATER);
    }
  }

  @Test
  void interruptedImport_thatIsRepeated_setsEveryExpiryTime() throws Exception {
    String ttl = ",'expiresAt':'" + LATER + "'";
    String fields = IntStream.range(0, 400)
        .mapToObj(key -> "{'key':" + key + ",'type':'GSet','value':[1,2]" + ttl + "}")
        .collect(Collectors.joining(","));
    List<String> lines = List.of(
        START,
        line("repeated", "'name':'m','type':'ORMap','value':[" + fields + "]" + ttl),
        line("repeated", "'name':'n','type':'PNCounter','value':0" + ttl),
        END);
    Path file = Files.write(directory.resolve("whole"), lines);
    try (Miso miso = open("repeated");
        ExportReader reader = new ExportReader(Files.newInputStream(file), 1 << 20)) {
      StatefulObject object = miso.statefulObject("o");
      ExportedCrdt map = (ExportedCrdt) Objects.requireNonNull(reader.next());
      List<Object> problems = new ArrayList<>();
      Changes changes = new Changes(object, (refused, reason) -> problems.add(reason));
      // The last batch is never applied.
      new Difference(false, change -> changes.add(map, change), problems::add)
          .of(map, null, Expiry.NONE);
      assertThat(problems).isEmpty();
      assertThat(object.getORMap("m").size()).isBetween(1, 399);
    }

    restore(lines);

    assertThat(backUp("repeated")).isEqualTo(lines);
  }

  private static String counterAndField(String function, String year) {
    String expiry = year == null ? "" : ",'expiresAt':'" + year + "-01-01T00:00:00Z'";
    return line(
            function,
            "'name':'m','type':'ORMap','value':[{'key':1,'type':'GCounter','value':1" + expiry
                + "}]")
        + "\n" + line(function, "'name':'n','type':'GCounter','value':1" + expiry);
  }

  @Test
  void interruptedImport_leavesNoDataWithoutItsExpiryTime() {
    Set<Element> elements =
        IntStream.range(0, 1500).mapToObj(i -> Element.of("e" + i)).collect(Collectors.toSet());
    ExportedCrdt crdt = new ExportedCrdt(
        2,
        "interrupted",
        "o",
        "s",
        CrdtKind.OR_SET,
        new Content.Elements(elements),
        new Expiry(Optional.of(LATER), Map.of(), true));
    try (Miso miso = open("interrupted")) {
      StatefulObject object = miso.statefulObject("o");
      List<Object> problems = new ArrayList<>();
      Changes changes = new Changes(object, (refused, reason) -> problems.add(reason));

      // The last batch is never applied.
      new Difference(false, change -> changes.add(crdt, change), problems::add)
          .of(crdt, null, Expiry.NONE);

      assertThat(problems).isEmpty();
      assertThat(object.getORSet("s").size()).isBetween(1, 1499);
      assertThat(object.getORSet("s").expiresAt()).contains(LATER);
    }
  }
}
