package io.miso.app.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.app.connection.NodeConnection;
import io.miso.app.export.Content;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.Expiry;
import io.miso.app.export.ExportReader;
import io.miso.app.export.ExportWriter;
import io.miso.app.export.ImportCheck;
import io.miso.app.redisimport.NodePort;
import io.miso.app.terminal.ProgressLine;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** On two nodes that do not know each other. Each test has a function of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransferTest {
  private static final String FIRST =
      "{\"format\":\"miso-export\",\"version\":1,\"marker\":\"start\"}\n";
  private static final String LAST = FIRST.replace("start", "end");
  private static final ObjectImport.Choice USUAL = new ObjectImport.Choice(false, false);
  private static final ObjectImport.Choice EXACT = new ObjectImport.Choice(true, false);

  /** Sorted by name, with elements and keys in the order of nodes, as it is exported. */
  private static final List<String> EVERY_TYPE = List.of(
      "{\"name\":\"0\",\"type\":\"PNCounter\",\"value\":0}",
      "{\"name\":\"=1+1\",\"type\":\"PNCounter\",\"value\":-9223372036854775807}",
      "{\"name\":\"BoundedCounter\",\"type\":\"BoundedCounter\",\"value\":3}",
      "{\"name\":\"DWFlag\",\"type\":\"DWFlag\",\"value\":true}",
      "{\"name\":\"Document\",\"type\":\"Document\",\"value\":{\"a\":[1,{\"b\":null}],\"c\":{}}}",
      "{\"name\":\"EWFlag\",\"type\":\"EWFlag\",\"value\":true}",
      "{\"name\":\"GCounter\",\"type\":\"GCounter\",\"value\":9223372036854775807}",
      "{\"name\":\"GSet\",\"type\":\"GSet\",\"value\":[true,{\"number\":\"-Infinity\"},-5,0.5,9007199254740993,{\"number\":\"NaN\"},\"NaN\",{\"base64\":\"AAEC\"},[1,null,{\"a\":[{\"base64\":\"\"}]}],{\"object\":{\"base64\":\"AAEC\"}}]}",
      "{\"name\":\"LWWRegister\",\"type\":\"LWWRegister\",\"value\":{\"a\":{\"b\":[]}}}",
      "{\"name\":\"MVRegister\",\"type\":\"MVRegister\",\"value\":[\"<b>\\n\\u202e\"]}",
      "{\"name\":\"MaxRegister\",\"type\":\"MaxRegister\",\"value\":7}",
      "{\"name\":\"MinRegister\",\"type\":\"MinRegister\",\"value\":-0.5}",
      "{\"name\":\"ORMap\",\"type\":\"ORMap\",\"value\":[{\"key\":5,\"type\":\"ORMap\",\"value\":[{\"key\":\"z\",\"type\":\"ORMap\",\"value\":[{\"key\":{\"base64\":\"AA==\"},\"type\":\"PNCounter\",\"value\":0}]}]},{\"key\":\"k\",\"type\":\"GSet\",\"value\":[\"x\"]},{\"key\":\"k\",\"type\":\"PNCounter\",\"value\":2}]}",
      "{\"name\":\"ORSet\",\"type\":\"ORSet\",\"value\":[\"\\\"\",\"a\"]}",
      "{\"name\":\"RWSet\",\"type\":\"RWSet\",\"value\":[\"a\"]}");

  private final List<String> notes = new ArrayList<>();
  private final List<String> planned = new ArrayList<>();
  private MisoNode source;
  private MisoNode target;

  @BeforeAll
  void start() {
    source = node();
    target = node();
  }

  @AfterAll
  void stop() {
    source.close();
    target.close();
  }

  private static MisoNode node() {
    return MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(
            Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
        .withFallback(ConfigFactory.load())));
  }

  private static Address address(MisoNode node) {
    return new Address(node.host(), node.port());
  }

  /** A file with these CRDTs in object {@code o}. */
  private static String file(String function, List<String> crdts) {
    StringBuilder file = new StringBuilder(FIRST);
    for (String crdt : crdts) {
      file.append("{\"function\":\"%s\",\"object\":\"o\",".formatted(function))
          .append(crdt.substring(1))
          .append('\n');
    }
    return file + LAST;
  }

  private String give(MisoNode node, ObjectImport.Choice choice, String file) throws IOException {
    notes.clear();
    planned.clear();
    ByteArrayOutputStream told = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(told, true, StandardCharsets.UTF_8);
    long all;
    try (ExportReader reader = reader(file)) {
      all = ImportCheck.count(reader, choice.isExact());
    }
    try (ExportReader reader = reader(file)) {
      ImportTally tally = new Importer(
              address(node), NodePort.REPORTED, choice, new ProgressLine(out, false), planned::add)
          .apply(reader, all);
      told.toString(StandardCharsets.UTF_8).lines().forEach(notes::add);
      return tally.line(choice.isDryRun());
    }
  }

  @Test
  void objectWithSeveralPagesOfNames_isExportedCompletely() throws IOException {
    String file = file(
        "paged",
        IntStream.range(10_000, 14_500)
            .mapToObj(number -> "{\"name\":\"%d\",\"type\":\"PNCounter\",\"value\":%d}"
                .formatted(number, number % 100))
            .toList());
    give(source, USUAL, file);

    assertThat(taken(source, "paged")).isEqualTo(file);
  }

  private static ExportReader reader(String file) throws IOException {
    return new ExportReader(
        new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)), 1 << 20);
  }

  private static String taken(MisoNode node, String function) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (NodeConnection connection = new NodeConnection(address(node));
        ExportWriter writer = new ExportWriter(out)) {
      new Exporter(
              address(node),
              connection,
              NodeInventory.of(connection),
              NodePort.REPORTED,
              writer,
              new ProgressLine(System.err, false))
          .export(function);
      writer.finish();
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void everyType_isTheSameOnAnotherNode_andCountsNothingTwice() throws IOException {
    String file = file("every", EVERY_TYPE);
    assertThat(give(source, USUAL, file)).startsWith("15 in the file: 15 changed");
    String exported = taken(source, "every");
    assertThat(exported).isEqualTo(file);
    give(target, USUAL, exported);
    assertThat(taken(target, "every")).isEqualTo(file);
    assertThat(give(target, USUAL, exported)).startsWith("15 in the file: 0 changed, 15 already");
    assertThat(give(target, EXACT, exported)).startsWith("15 in the file: 0 changed, 15 already");
    assertThat(notes).isEmpty();
  }

  private static final List<String> OTHER_VALUES = List.of(
      "{\"name\":\"0\",\"type\":\"PNCounter\",\"value\":9}",
      "{\"name\":\"=1+1\",\"type\":\"PNCounter\",\"value\":-9}",
      "{\"name\":\"BoundedCounter\",\"type\":\"BoundedCounter\",\"value\":9}",
      "{\"name\":\"Document\",\"type\":\"Document\",\"value\":{\"more\":9}}",
      "{\"name\":\"GSet\",\"type\":\"GSet\",\"value\":[\"more\"]}",
      "{\"name\":\"LWWRegister\",\"type\":\"LWWRegister\",\"value\":\"more\"}",
      "{\"name\":\"MVRegister\",\"type\":\"PNCounter\",\"value\":9}",
      "{\"name\":\"MaxRegister\",\"type\":\"MaxRegister\",\"value\":9}",
      "{\"name\":\"ORMap\",\"type\":\"ORMap\",\"value\":[{\"key\":\"k\",\"type\":\"GSet\",\"value\":[\"more\"]},{\"key\":\"more\",\"type\":\"EWFlag\",\"value\":true}]}",
      "{\"name\":\"ORSet\",\"type\":\"ORSet\",\"value\":[\"more\"]}",
      "{\"name\":\"RWSet\",\"type\":\"RWSet\",\"value\":[\"more\"]}",
      "{\"name\":\"more\",\"type\":\"GCounter\",\"value\":9}");

  @Test
  void exact_leavesWhatTheFileHas_andNothingElse() throws IOException {
    give(target, USUAL, file("exact", OTHER_VALUES));
    String file = file("exact", EVERY_TYPE);
    assertThat(give(target, new ObjectImport.Choice(true, true), file))
        .isEqualTo(
            "15 in the file: 15 to change, 0 already the same; 1 more on the node to delete");
    assertThat(planned).hasSize(16).contains("delete 'more' in object 'o' of 'exact'");
    assertThat(taken(target, "exact")).isEqualTo(file("exact", OTHER_VALUES));
    assertThat(give(target, EXACT, file))
        .isEqualTo("15 in the file: 15 changed, 0 already the same; 1 more on the node deleted");
    assertThat(taken(target, "exact")).isEqualTo(file);
  }

  @Test
  void usually_whatIsThereStays_andWhatCannotBeIsSaid() throws IOException {
    give(
        target,
        USUAL,
        file(
            "usual",
            List.of(
                "{\"name\":\"down\",\"type\":\"GCounter\",\"value\":9}",
                "{\"name\":\"max\",\"type\":\"MaxRegister\",\"value\":9}",
                "{\"name\":\"other\",\"type\":\"GCounter\",\"value\":9}",
                "{\"name\":\"set\",\"type\":\"ORSet\",\"value\":[\"there\"]}")));
    String told = give(
        target,
        USUAL,
        file(
            "usual",
            List.of(
                "{\"name\":\"down\",\"type\":\"GCounter\",\"value\":5}",
                "{\"name\":\"max\",\"type\":\"MaxRegister\",\"value\":5}",
                "{\"name\":\"other\",\"type\":\"PNCounter\",\"value\":5}",
                "{\"name\":\"set\",\"type\":\"ORSet\",\"value\":[\"new\"]}",
                "{\"name\":\"two\",\"type\":\"MVRegister\",\"value\":[\"a\",\"b\"]}")));
    assertThat(told).endsWith(", 2 incomplete, 1 refused");
    assertThat(notes)
        .containsExactly(
            "miso: line 4: 'other' is a GCounter on the node and a PNCounter in the file. Use --exact to replace it",
            "miso: line 2: 'down' stays at 9: a GCounter cannot decrease to 5. Use --exact to replace it",
            "miso: line 6: 'two' gets only one of its 2 concurrent values, because each assignment replaces the previous one");
    try (Miso miso = Exporter.open(address(target), "usual")) {
      StatefulObject object = miso.statefulObject("o");
      assertThat(object.getGCounter("down").getValue()).isEqualTo(9);
      assertThat(object.getORSet("set").getValue()).isEqualTo(Set.of("there", "new"));
      assertThat(object.getMVRegister("two").getValue()).isEqualTo(Set.of("a"));
    }
  }

  @Test
  void exact_keepsTheValuesWhoseReplacementsAreRefused() throws IOException {
    String map =
        "{'name':'NAME','type':'ORMap','value':[{'key':'KEY','type':'GCounter','value':1}]}"
            .replace('\'', '"');
    String live = file(
        "live",
        List.of(map.replace("NAME", "a"), "{\"name\":\"b\",\"type\":\"GCounter\",\"value\":9}"));
    give(target, USUAL, live);
    String tooLong = map.replace("KEY", "k".repeat(2_000));

    assertThat(give(
            target,
            EXACT,
            file("live", List.of(tooLong.replace("NAME", "a"), tooLong.replace("NAME", "b")))))
        .isEqualTo("2 in the file: 0 changed, 0 already the same, 2 refused");
    assertThat(taken(target, "live")).isEqualTo(live);
  }

  /** The function counts after the import looked, and before it adds the difference. */
  @Test
  void whatIsCountedMeanwhile_isKept() throws IOException {
    try (Miso miso = Exporter.open(address(target), "meanwhile")) {
      StatefulObject object = miso.statefulObject("o");
      object.getPNCounter("n").add(2);
      Changes changes = new Changes(object, (crdt, refusal) -> notes.add(refusal.getMessage()));
      ExportedCrdt crdt = new ExportedCrdt(
          2, "meanwhile", "o", "n", CrdtKind.PNCOUNTER, new Content.Count(10), Expiry.NONE);
      new Difference(false, change -> changes.add(crdt, change), notes::add)
          .of(crdt, new Content.Count(2), Expiry.NONE);
      object.getPNCounter("n").add(5);
      changes.apply();
      assertThat(object.getPNCounter("n").getValue()).isEqualTo(15);
    }
  }

  /** One name is longer than a node takes. */
  @Test
  void crdtThatIsRefused_keepsNoOtherFromItsValue() throws IOException {
    String told = give(
        target,
        USUAL,
        file(
            "refused",
            List.of(
                "{\"name\":\"a\",\"type\":\"GCounter\",\"value\":1}",
                "{\"name\":\"%s\",\"type\":\"GCounter\",\"value\":1}".formatted("b".repeat(1025)),
                "{\"name\":\"c\",\"type\":\"GCounter\",\"value\":1}")));
    assertThat(told).isEqualTo("3 in the file: 2 changed, 0 already the same, 1 refused");
    assertThat(notes)
        .singleElement()
        .asString()
        .startsWith("miso: line 3: 'bbb")
        .contains("1024");
    assertThat(taken(target, "refused")).hasLineCount(4);
  }

  @Test
  void largeSet_goesInSeveralBatches_andIsReadAlone() throws IOException {
    StringBuilder elements = new StringBuilder();
    for (int i = 10_000; i < 15_000; i++) {
      elements
          .append(i == 10_000 ? "" : ",")
          .append('"')
          .append("x".repeat(1000))
          .append(i)
          .append('"');
    }
    String file = file(
        "large",
        List.of(
            "{\"name\":\"large\",\"type\":\"GSet\",\"value\":[%s]}".formatted(elements),
            "{\"name\":\"small\",\"type\":\"GSet\",\"value\":[1]}"));
    ByteArrayInputStream in = new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8));
    try (ExportReader reader = new ExportReader(in, 10 << 20)) {
      new Importer(
              address(target),
              NodePort.REPORTED,
              USUAL,
              new ProgressLine(System.err, false),
              planned::add)
          .apply(reader, 2);
    }
    assertThat(taken(target, "large")).isEqualTo(file);
  }
}
