package io.miso.crdt;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The {@link CellBased} types with their specifications. */
final class CellSubjects {

  private CellSubjects() {}

  /** A type whose deletion is {@link CellBased#clear}. */
  abstract static class OfCells<S extends CellCrdt<S>> extends Subject<S> {

    @Override
    final Mutation<S> delete(S state, ReplicaId replica) {
      return state.clear(replica);
    }

    @Override
    boolean writes(Action action) {
      return !action.is("remove");
    }

    @Override
    final S rebuilt(S state) {
      return empty().rebuilt(state.liveDots(), state.context());
    }
  }

  /**
   * Specifies one key: the latest standing assignment, plus the standing increments. A write stands unless an assignment, removal or deletion has
   * seen it. The argument of an assignment is both its value and its clock.
   */
  private static <S> @Nullable Long valueOf(List<Event<S>> ofKey) {
    List<Event<S>> increments = Subject.events(ofKey, "add", CellSubjects::ends);
    Optional<Event<S>> assignment = latest(ofKey);
    return increments.isEmpty() && assignment.isEmpty()
        ? null
        : assignment.map(event -> event.action().argument()).orElse(0)
            + increments.stream().mapToLong(event -> event.action().argument()).sum();
  }

  private static <S> boolean ends(Event<S> later, Event<S> write) {
    return !later.action().is("add");
  }

  private static <S> Optional<Event<S>> latest(List<Event<S>> ofKey) {
    return Subject.events(ofKey, "assign", CellSubjects::ends).stream()
        .max(Comparator.comparingLong((Event<S> event) -> stamp(event, ofKey))
            .thenComparing(Event::replica));
  }

  private static <S> long stamp(Event<S> event, List<Event<S>> ofKey) {
    List<Event<S>> seen = Subject.seenBy(event, ofKey);
    return Math.max(
        event.action().argument(),
        latest(seen).map(before -> stamp(before, seen) + 1).orElse(0L));
  }

  static final class Register extends OfCells<CountingRegister> {
    @Override
    CountingRegister empty() {
      return CountingRegister.empty();
    }

    @Override
    List<Action> actions() {
      return List.of(
          new Action("add", 1),
          new Action("assign", 100),
          new Action("add", -10),
          new Action("assign", 200));
    }

    @Override
    Mutation<CountingRegister> mutate(CountingRegister state, ReplicaId replica, Action action) {
      Value argument = Value.of(action.argument());
      return action.is("add")
          ? state.increment(replica, argument)
          : state.assign(replica, action.argument(), argument);
    }

    @Override
    Object read(CountingRegister state) {
      return Optional.ofNullable(state.value());
    }

    @Override
    Object expectedValue(List<Event<CountingRegister>> visible) {
      return Optional.ofNullable(valueOf(visible)).map(value -> Value.of(value.longValue()));
    }
  }

  /** A type with two keys. The parity of an action's argument selects the key. */
  abstract static class Keyed<S extends CellCrdt<S>> extends OfCells<S> {
    @Override
    List<Action> actions() {
      return List.of(
          new Action("add", 1),
          new Action("remove", 1),
          new Action("assign", 101),
          new Action("add", 10),
          new Action("remove", 0));
    }

    static Value key(Action action) {
      return Value.of(action.argument() % 2);
    }

    /** Returns the value of each key that has one. */
    final Map<Value, Long> values(List<Event<S>> visible) {
      Map<Value, Long> values = new TreeMap<>();
      for (Value key : List.of(Value.of(0), Value.of(1))) {
        Long value = valueOf(visible.stream()
            .filter(event -> isDeletion(event) || key(event.action()).equals(key))
            .toList());
        if (value != null) {
          values.put(key, value);
        }
      }
      return values;
    }
  }

  static class Hash extends Keyed<CountingMap> {
    @Override
    CountingMap empty() {
      return CountingMap.empty();
    }

    @Override
    Mutation<CountingMap> mutate(CountingMap state, ReplicaId replica, Action action) {
      Value argument = Value.of(action.argument());
      if (action.is("remove")) {
        return state.remove(replica, key(action));
      }
      return action.is("add")
          ? state.increment(replica, key(action), argument)
          : state.put(replica, action.argument(), key(action), argument);
    }

    @Override
    Object read(CountingMap state) {
      Map<Value, Long> values = new TreeMap<>();
      state.entries().forEach(each -> values.put(each.key(), ((Value.Whole) each.value()).value()));
      return List.of(values, state.size());
    }

    @Override
    Object expectedValue(List<Event<CountingMap>> visible) {
      Map<Value, Long> values = values(visible);
      return List.of(values, values.size());
    }
  }

  /** The increments of one run expire together, so the expiry specification applies only without them. */
  static final class HashWithoutIncrements extends Hash {
    @Override
    List<Action> actions() {
      return List.of(new Action("assign", 1), new Action("assign", 2), new Action("remove", 1));
    }
  }

  static final class Sorted extends Keyed<ScoredSet> {
    @Override
    ScoredSet empty() {
      return ScoredSet.empty();
    }

    @Override
    Mutation<ScoredSet> mutate(ScoredSet state, ReplicaId replica, Action action) {
      if (action.is("remove")) {
        return state.remove(replica, key(action));
      }
      return action.is("add")
          ? state.increment(replica, 0, key(action), action.argument())
          : state.put(replica, action.argument(), key(action), action.argument());
    }

    @Override
    Object read(ScoredSet state) {
      return List.copyOf(state.members());
    }

    @Override
    Object expectedValue(List<Event<ScoredSet>> visible) {
      List<ScoredSet.Scored> members = new ArrayList<>();
      values(visible)
          .forEach((key, score) -> members.add(new ScoredSet.Scored(key, score.doubleValue())));
      members.sort(Comparator.comparingDouble(ScoredSet.Scored::score));
      return members;
    }
  }

  /** Specifies which elements a list has. {@link ElementListTest} checks their order. */
  static final class Listed extends OfCells<ElementList> {
    @Override
    ElementList empty() {
      return ElementList.empty();
    }

    @Override
    List<Action> actions() {
      return List.of(new Action("insert", 1), new Action("insert", 2), new Action("remove", 1));
    }

    /** The element 1 goes to the start, and 2 to the middle. A removal removes every 1. */
    @Override
    Mutation<ElementList> mutate(ElementList state, ReplicaId replica, Action action) {
      Value element = Value.of(action.argument());
      if (action.is("remove")) {
        return removeIf(state, replica, element::equals);
      }
      return action.argument() == 1 || !state.isLive()
          ? state.pushFirst(replica, 5, element)
          : state.insert(replica, 5, state.size() / 2, true, element);
    }

    private static Mutation<ElementList> removeIf(
        ElementList state, ReplicaId replica, Predicate<Value> test) {
      ElementList delta = ElementList.empty();
      for (int index = 0; index < state.size(); index++) {
        if (test.test(state.elements().get(index))) {
          delta = delta.join(state.remove(replica, index, index + 1).delta());
        }
      }
      return Mutation.of(state, delta);
    }

    @Override
    Object read(ElementList state) {
      return state.elements().stream().sorted().toList();
    }

    @Override
    Object expectedValue(List<Event<ElementList>> visible) {
      EndedBy<ElementList> ends = (later, insert) ->
          isDeletion(later) || (later.action().is("remove") && insert.action().argument() == 1);
      return events(visible, "insert", ends).stream()
          .map(event -> Value.of(event.action().argument()))
          .sorted()
          .toList();
    }
  }
}
