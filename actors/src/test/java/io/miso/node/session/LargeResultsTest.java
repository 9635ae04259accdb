package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.ObjectValue;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Range;
import io.miso.grpc.session.v1.RangeContent;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.UpdateField;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Watch;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Values that are too large or too deep for a client, as it sees them over a real socket. */
final class LargeResultsTest {
  private static final int ELEMENTS = 30;
  private static final int ELEMENT_BYTES = 10_000;

  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        limits.value-bytes = 20 KiB
        limits.request-bytes = 100 KiB
        """));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void clientThatTakesParts_getsTheWholeValue_andOtherResultsBetween(TestInfo test) {
    try (SessionClient client = greeted(test, true)) {
      fill(client);
      // The counter's actor races with the reads, so a single round can miss the interleaving.
      boolean interleaved = false;
      for (int round = 0; round < 50 && !interleaved; round++) {
        interleaved = additionOvertakesTwoReads(client, round);
      }
      assertThat(interleaved).isTrue();

      client.watch(Watch.newBuilder()
          .setWatch(1)
          .setCrdt(CrdtName.newBuilder().setName("set").setType(CrdtType.OR_SET)));
      List<Value> elements = new ArrayList<>();
      Changes changes = client.next().getChanges();
      while (changes.getChanges(0).getUnfinished()) {
        elements.addAll(changes.getChanges(0).getValue().getValues().getElementsList());
        assertThat(changes.getComplete()).isFalse();
        changes = client.next().getChanges();
      }
      elements.addAll(changes.getChanges(0).getValue().getValues().getElementsList());
      assertThat(elements).hasSize(ELEMENTS);
      assertEndsTheInitialState(changes, client);
    }
  }

  /** The end of the initial state may come in a frame of its own. */
  private static void assertEndsTheInitialState(Changes last, SessionClient client) {
    assertThat(last.getComplete() || client.next().getChanges().getComplete()).isTrue();
  }

  private static boolean additionOvertakesTwoReads(SessionClient client, int round) {
    int firstRead = ELEMENTS + 1 + 2 * round;
    client.perform(1, firstRead, read(), read()).perform(0, round + 1, add(5));
    int elements = 0;
    int reads = 0;
    int readsBeforeAddition = -1;
    while (reads < 2 || readsBeforeAddition < 0) {
      ServerFrame frame = client.next();
      assertThat(frame.getSerializedSize()).isLessThan(100 * 1024);
      for (GroupResults part : frame.getResults().getGroupsList()) {
        if (part.getCrdt() == 0) {
          readsBeforeAddition = reads;
        } else {
          assertThat(part.getFirst()).isEqualTo(firstRead + reads);
          elements += part.getResults(0).getValues().getElementsCount();
          reads += part.getUnfinished() ? 0 : 1;
        }
      }
    }
    assertThat(elements).isEqualTo(2 * ELEMENTS);
    return readsBeforeAddition < 2;
  }

  /** Each frame of a client shifts whose turn it is. */
  @Test
  void valueInParts_comesWhoeversTurnItIs_withoutAnythingElseOnTheStream(TestInfo test) {
    try (SessionClient client = greeted(test, true)) {
      fill(client);
      int number = ELEMENTS + 1;
      for (boolean isShifted : List.of(false, false, true)) {
        if (isShifted) {
          client.unwatch(1);
        }
        client.perform(1, number, read());
        GroupResults part = client.results();
        while (part.getUnfinished()) {
          part = client.results();
        }
        assertThat(part.getFirst()).isEqualTo(number++);
      }
    }
  }

  @Test
  void valueTooLargeForAFrame_isReadByRanges_alsoWithoutParts(TestInfo test) {
    try (SessionClient client = greeted(test, false)) {
      fill(client);
      Set<Value> elements = new HashSet<>();
      Range.Builder range = Range.newBuilder().setPrefix("1");
      int number = ELEMENTS + 1;
      RangeContent told;
      do {
        Read read = Read.newBuilder().setRange(range).build();
        client.perform(1, number++, Operation.newBuilder().setRead(read).build());
        told = client.results().getResults(0).getRange();
        assertThat(told.getElementsCount()).isBetween(1, 6);
        elements.addAll(told.getElementsList());
        range.setFrom(told.getNext());
      } while (told.hasNext());
      assertThat(elements).hasSize(11).allMatch(each -> each.getText().startsWith("1"));
    }
  }

  @Test
  void clientThatTakesNone_isRefusedTheValueAlone(TestInfo test) {
    try (SessionClient client = greeted(test, false)) {
      fill(client);
      client.perform(1, ELEMENTS + 1, read());
      Result refused = client.results().getResults(0);
      assertThat(refused.getRefusal().getReason()).isEqualTo(Reason.TOO_LARGE);
      assertThat(refused.getRefusal().getMessage()).contains("(setting miso.limits.request-bytes)");
      client.perform(0, 1, add(5));
      assertThat(client.results().getCountsList()).containsExactly(5L);
    }
  }

  @Test
  void valueDeeperThanTheClientReads_isRefusedAlone(TestInfo test) {
    Value value = Value.newBuilder().setWhole(1).build();
    for (int levels = 0; levels < 32; levels++) {
      value = Value.newBuilder()
          .setObject(ObjectValue.newBuilder().putMembers("a", value))
          .build();
    }
    try (SessionClient client = greeted(test, false)) {
      client.perform(1, 1, Operation.newBuilder().setAddElement(value).build(), read());
      List<Result> results = new ArrayList<>();
      while (results.size() < 2) {
        results.addAll(client.results().getResultsList());
      }
      assertThat(results.get(0).hasDone()).isTrue();
      assertThat(results.get(1).getRefusal().getReason()).isEqualTo(Reason.TOO_LARGE);
      assertThat(results.get(1).getRefusal().getMessage()).contains("nested deeper");

      client.watch(Watch.newBuilder()
          .setWatch(1)
          .setCrdt(CrdtName.newBuilder().setName("set").setType(CrdtType.OR_SET)));
      var changes = client.next().getChanges();
      assertThat(changes.getChanges(0).getValue().hasRefusal()).isTrue();
      assertEndsTheInitialState(changes, client);
      client.perform(0, 1, add(5));
      assertThat(client.results().getCountsList()).containsExactly(5L);
    }
  }

  @Test
  void largeSetThatIsWatched_isToldInParts_thenByWhatChanged_alsoMeanwhile(TestInfo test) {
    try (SessionClient client = greeted(test, true)) {
      Set<Value> elements = new HashSet<>();
      int number = 1;
      while (number <= 6_000) {
        Operation[] thousand = new Operation[1_000];
        for (int i = 0; i < thousand.length; i++) {
          Value element = text((number + i) + " of a set that fits no frame of 64 KiB");
          elements.add(element);
          thousand[i] = Operation.newBuilder().setAddElement(element).build();
        }
        client.perform(1, number, thousand);
        number += thousand.length;
      }
      for (int done = 0; done < elements.size(); ) {
        done += client.results().getResultsCount();
      }
      client.watch(Watch.newBuilder()
          .setWatch(1)
          .setCrdt(CrdtName.newBuilder().setName("set").setType(CrdtType.OR_SET)));
      Set<Value> told = new HashSet<>();
      Changes first = client.next().getChanges();
      assertThat(first.getChanges(0).getUnfinished()).isTrue();
      assertThat(first.getComplete()).isFalse();
      assertThat(first.getChanges(0).getDifference().getBeginning()).isTrue();
      tell(first, told);

      List<Value> early = List.of(text("a"), text("1 of a set that fits no frame of 64 KiB"));
      elements.removeAll(early);
      client.perform(
          1, number, Operation.newBuilder().setRemoveElement(early.get(1)).build());
      client.perform(
          1, number + 1, Operation.newBuilder().setAddElement(early.get(0)).build());
      elements.add(early.get(0));
      while (!told.equals(elements)) {
        ServerFrame frame = client.next();
        assertThat(frame.getSerializedSize()).isLessThan(100 * 1024);
        tell(frame.getChanges(), told);
      }

      client.perform(
          1, number + 2, Operation.newBuilder().setAddElement(text("b")).build());
      Changes changes = client.next().getChanges();
      while (changes.getChangesCount() == 0) {
        changes = client.next().getChanges();
      }
      assertThat(changes.getComplete()).isTrue();
      assertThat(changes.getChanges(0).getDifference())
          .isEqualTo(Difference.newBuilder().addAdded(text("b")).build());
    }
  }

  @Test
  void mapWithManyFieldsThatIsWatched_isToldInParts_thenByWhatChanged(TestInfo test) {
    try (SessionClient client = greeted(test, true)) {
      int number = fillMap(client);
      client.watch(MAP);
      Set<Field> told = new HashSet<>();
      Changes changes;
      do {
        changes = client.next().getChanges();
        assertThat(changes.getChanges(0).getDifference().getBeginning()).isEqualTo(told.isEmpty());
        changes.getChangesList().stream()
            .flatMap(change -> change.getDifference().getChangedFieldsList().stream())
            .forEach(entry -> told.add(entry.getField()));
      } while (!changes.getComplete() && told.size() < FIELDS);
      assertThat(told).hasSize(FIELDS);
      while (!changes.getComplete()) {
        changes = client.next().getChanges();
      }

      client.perform(2, number, count("key 7"));
      Difference difference = difference(client);
      assertThat(difference.getChangedFieldsList()).hasSize(1);
      assertThat(difference.getChangedFields(0).getValue().getCount()).isEqualTo(2);
      client.perform(
          2, number + 1, Operation.newBuilder().setRemoveKey(text("key 7")).build());
      assertThat(difference(client).getRemovedFieldsList())
          .containsExactly(difference.getChangedFields(0).getField());
    }
  }

  /** As clients do that are older than differences of maps. */
  @Test
  void clientThatKnowsDifferencesOfSetsAlone_isToldAllOfAMapAtEachChange(TestInfo test) {
    Hello.Builder hello = hello(test).setParts(true).setDifferences(true);
    try (SessionClient client = greeted(hello)) {
      int number = fillMap(client);
      client.watch(MAP);
      assertThat(fieldsOfValue(client)).hasSize(FIELDS);
      client.perform(2, number, count("one more"));
      assertThat(fieldsOfValue(client)).hasSize(FIELDS + 1);
    }
  }

  private static Set<Field> fieldsOfValue(SessionClient client) {
    Set<Field> fields = new HashSet<>();
    boolean isUnfinished = true;
    while (isUnfinished) {
      for (Change part : client.next().getChanges().getChangesList()) {
        assertThat(part.hasDifference()).isFalse();
        part.getValue().getMap().getEntriesList().forEach(entry -> fields.add(entry.getField()));
        isUnfinished = part.getUnfinished();
      }
    }
    return fields;
  }

  private static final Watch.Builder MAP = Watch.newBuilder()
      .setWatch(1)
      .setCrdt(CrdtName.newBuilder().setName("map").setType(CrdtType.OR_MAP));

  private static final int FIELDS = 6_000;

  /** Answers the number of the next operation. */
  private static int fillMap(SessionClient client) {
    client.bind(2, CrdtType.OR_MAP, "map");
    int number = 1;
    while (number <= FIELDS) {
      Operation[] thousand = new Operation[1_000];
      for (int i = 0; i < thousand.length; i++) {
        thousand[i] = count("key " + (number + i));
      }
      client.perform(2, number, thousand);
      number += thousand.length;
    }
    for (int done = 0; done < FIELDS; ) {
      GroupResults results = client.results();
      done += results.getResultsCount() + results.getCountsCount();
    }
    return number;
  }

  /** The next one; results and frames without changes may come before it. */
  private static Difference difference(SessionClient client) {
    Changes changes = client.next().getChanges();
    while (changes.getChangesCount() == 0) {
      changes = client.next().getChanges();
    }
    return changes.getChanges(0).getDifference();
  }

  private static Operation count(String key) {
    return Operation.newBuilder()
        .setUpdateField(UpdateField.newBuilder()
            .setField(Field.newBuilder().setKey(text(key)).setType(CrdtType.PNCOUNTER))
            .setOperation(Operation.newBuilder().setAdd(1)))
        .build();
  }

  private static void tell(Changes changes, Set<Value> told) {
    for (Change change : changes.getChangesList()) {
      told.addAll(change.getDifference().getAddedList());
      change.getDifference().getRemovedList().forEach(told::remove);
    }
  }

  private static Value text(String text) {
    return Value.newBuilder().setText(text).build();
  }

  private static SessionClient greeted(TestInfo test, boolean parts) {
    return greeted(hello(test).setParts(parts).setDifferences(parts).setMapDifferences(parts));
  }

  private static Hello.Builder hello(TestInfo test) {
    return Hello.newBuilder().setProtocolVersion(1).setFunction(test.getDisplayName());
  }

  private static SessionClient greeted(Hello.Builder hello) {
    SessionClient client = new SessionClient(node);
    client.say(ClientFrame.newBuilder().setHello(hello));
    client.bind(0, CrdtType.PNCOUNTER, "n").bind(1, CrdtType.OR_SET, "set");
    assertThat(client.next().hasWelcome()).isTrue();
    return client;
  }

  private static void fill(SessionClient client) {
    for (int i = 1; i <= ELEMENTS; i++) {
      Value element = Value.newBuilder().setText(i + "x".repeat(ELEMENT_BYTES)).build();
      client.perform(1, i, Operation.newBuilder().setAddElement(element).build());
    }
    int done = 0;
    while (done < ELEMENTS) {
      done += client.results().getResultsCount();
    }
  }
}
