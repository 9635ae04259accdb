package io.miso.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.GCounter;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Reading.Untold;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReadingsCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final Value ONE = Value.of(1);
  private static final Value TWO = Value.of("two");

  @Test
  void emptyStateOfEachType_saysSo() {
    for (CrdtType type : CrdtType.values()) {
      Reading expected = switch (type) {
        case GCOUNTER, PNCOUNTER, BOUNDED_COUNTER -> new Reading.Count(0);
        case EW_FLAG, DW_FLAG -> new Reading.Flag(false);
        case OR_MAP, COUNTING_MAP, SORTED_SET -> new Reading.Entries(List.of());
        default -> new Reading.Values(List.of());
      };
      assertThat(Reading.of(type.empty(), Question.WHOLE)).as(type.label()).isEqualTo(expected);
    }
  }

  @Test
  void setsAndMaps_tellWhatTheyHoldAndHowMany() {
    RWSet set = RWSet.empty().add(REPLICA, ONE).state().remove(REPLICA, TWO).state();
    ORMap map = ORMap.empty()
        .update(ONE, GCounter.empty(), counter -> counter.add(REPLICA, 3))
        .state()
        .update(ONE, ORSet.empty(), inner -> inner.add(REPLICA, TWO))
        .state();

    assertThat(ask(set, new Question.Contains(ONE))).isEqualTo(new Reading.Flag(true));
    assertThat(ask(set, new Question.Contains(TWO))).isEqualTo(new Reading.Flag(false));
    assertThat(ask(set, new Question.Count())).isEqualTo(new Reading.Count(1));
    assertThat(ask(map, new Question.Contains(ONE))).isEqualTo(new Reading.Flag(true));
    assertThat(ask(map, new Question.Contains(Value.nullValue())))
        .isEqualTo(new Reading.Flag(false));
    assertThat(ask(map, new Question.Count()))
        .as("two fields, one key")
        .isEqualTo(new Reading.Count(1));
    assertThat(ask(map, new Question.Whole()))
        .isEqualTo(new Reading.Entries(List.of(
            new Reading.Entry(new Field(ONE, CrdtType.OR_SET), new Reading.Values(List.of(TWO))),
            new Reading.Entry(new Field(ONE, CrdtType.GCOUNTER), new Reading.Count(3)))));
  }

  @Test
  void range_tellsWhatIsInItInOrder_andWhereToGoOn() {
    RWSet set = RWSet.empty();
    for (String text : List.of("c", "ab", "b", "aa", "a", "ac")) {
      set = set.add(REPLICA, Value.of(text)).state();
    }
    set = set.add(REPLICA, ONE).state().remove(REPLICA, Value.of("ab")).state();

    assertThat(ask(set, range(null, null, "", 100)))
        .isEqualTo(told(ONE, "a", "aa", "ac", "b", "c"));
    assertThat(ask(set, range("ab", "c", "", 100))).isEqualTo(told("ac", "b"));
    assertThat(ask(set, range(null, null, "a", 100))).isEqualTo(told("a", "aa", "ac"));
    assertThat(ask(set, range("aa", "ac", "a", 100))).isEqualTo(told("aa"));
    assertThat(ask(set, range("b", null, "a", 100))).isEqualTo(told());
    assertThat(ask(set, range("aa", null, "", 1)))
        .isEqualTo(new Reading.Range(List.of(Value.of("aa")), Value.of("ac")));
  }

  @Test
  void rangeOfMap_isOfKeysWithContent_eachOnce() {
    ORMap map = ORMap.empty();
    for (String key : List.of("a", "b", "c", "d")) {
      map = map.update(Value.of(key), GCounter.empty(), counter -> counter.add(REPLICA, 1))
          .state()
          .update(Value.of(key), ORSet.empty(), set -> set.add(REPLICA, ONE))
          .state();
    }
    map = map.remove(Value.of("b")).state();

    assertThat(ask(map, range("b", null, "", 100))).isEqualTo(told("c", "d"));
    assertThat(ask(map, range(null, "c", "", 100))).isEqualTo(told("a"));
    assertThat(ask(GCounter.empty(), range(null, null, "", 100))).isInstanceOf(Untold.class);
  }

  private static Question.Range range(
      @Nullable String from, @Nullable String until, String prefix, long weight) {
    return new Question.Range(
        from == null ? null : Value.of(from),
        until == null ? null : Value.of(until),
        prefix,
        weight);
  }

  private static Reading told(Object... values) {
    return new Reading.Range(
        Stream.of(values)
            .map(each -> each instanceof Value value ? value : Value.of((String) each))
            .toList(),
        null);
  }

  @Test
  void path_leadsIntoMapsAndOnNowhereElse() {
    Field inner = new Field(ONE, CrdtType.OR_MAP);
    Field counter = new Field(TWO, CrdtType.PNCOUNTER);
    ORMap map = ORMap.empty()
        .update(
            ONE,
            ORMap.empty(),
            in -> in.update(TWO, PNCounter.empty(), value -> value.subtract(REPLICA, 4)))
        .state();

    assertThat(Reading.of(map, new Question(List.of(inner, counter), new Question.Whole())))
        .isEqualTo(new Reading.Count(-4));
    assertThat(Reading.of(map, new Question(List.of(counter), new Question.Whole())))
        .isEqualTo(new Reading.Count(0));
    assertThat(Reading.of(map, new Question(List.of(counter, inner), new Question.Whole())))
        .isInstanceOf(Untold.class);
  }

  @Test
  void counterBeyond64Bits_isUntoldAloneInAMap() {
    ReplicaId other = new ReplicaId(1, 3, 1);
    ORMap map = ORMap.empty()
        .update(ONE, GCounter.empty(), counter -> counter.add(REPLICA, Long.MAX_VALUE))
        .state()
        .update(ONE, GCounter.empty(), counter -> counter.add(other, 1))
        .state();

    Reading.Entries entries = (Reading.Entries) ask(map, new Question.Whole());

    assertThat(entries.entries())
        .singleElement()
        .satisfies(entry ->
            assertThat(((Untold) entry.value()).refused().reason()).isEqualTo(Reason.OUT_OF_RANGE));
  }

  @Test
  void changesOfCounters_tellTheValue_deletionsWhetherThereWasAnything_othersNothing() {
    Crdt<?> empty = BoundedCounter.empty();
    Crdt<?> five = BoundedCounter.empty().increment(REPLICA, 5).state();
    LWWRegister register = LWWRegister.empty().assign(REPLICA, 1, ONE).state();
    Field field = new Field(ONE, CrdtType.GCOUNTER);
    ORMap map = ORMap.empty()
        .update(ONE, GCounter.empty(), counter -> counter.add(REPLICA, 3))
        .state();

    assertThat(Reading.after(new Update.CounterAdd(5), empty, five))
        .isEqualTo(new Reading.Count(5));
    assertThat(Reading.after(new Update.Delete(), five, empty)).isEqualTo(new Reading.Flag(true));
    assertThat(Reading.after(new Update.Delete(), empty, empty)).isEqualTo(new Reading.Flag(false));
    assertThat(Reading.after(new Update.RegisterAssign(ONE), register, register))
        .isEqualTo(new Reading.Done());
    assertThat(Reading.after(
            new Update.MapUpdate(field, new Update.CounterAdd(3)), ORMap.empty(), map))
        .isEqualTo(new Reading.Count(3));
    assertThat(Reading.after(new Update.MapUpdate(field, new Update.Delete()), map, ORMap.empty()))
        .isEqualTo(new Reading.Flag(true));
  }

  private static Reading ask(Crdt<?> state, Question.What what) {
    return Reading.of(state, new Question(List.of(), what));
  }
}
