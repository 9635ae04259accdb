package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;

/**
 * Specifies a {@link HyperLogLog}. An addition takes effect if it exceeds the register that its replica has. A register is the maximum of the
 * additions that took effect and that no deletion has seen. The argument of an addition is ten times the register's index, plus the value.
 */
final class SketchSubject extends CellSubjects.OfCells<HyperLogLog> {

  /** The first two share a block. */
  private static final List<Integer> INDEXES = List.of(0, 1, 64);

  @Override
  HyperLogLog empty() {
    return HyperLogLog.empty();
  }

  @Override
  List<Action> actions() {
    return List.of(
        new Action("add", 2), new Action("add", 11), new Action("add", 1), new Action("add", 641));
  }

  @Override
  Mutation<HyperLogLog> mutate(HyperLogLog state, ReplicaId replica, Action action) {
    return state.raise(replica, index(action), value(action));
  }

  private static int index(Action action) {
    return action.argument() / 10;
  }

  private static int value(Action action) {
    return action.argument() % 10;
  }

  @Override
  Object read(HyperLogLog state) {
    return INDEXES.stream().map(state::register).toList();
  }

  @Override
  Object expectedValue(List<Event<HyperLogLog>> visible) {
    List<Event<HyperLogLog>> effective = new ArrayList<>();
    for (Event<HyperLogLog> event : visible) {
      Action action = event.action();
      if (isDeletion(event) || value(action) > register(seenBy(event, effective), index(action))) {
        effective.add(event);
      }
    }
    return INDEXES.stream().map(index -> register(effective, index)).toList();
  }

  private static int register(List<Event<HyperLogLog>> effective, int index) {
    return events(effective, "add", (later, addition) -> isDeletion(later)).stream()
        .filter(event -> index(event.action()) == index)
        .mapToInt(event -> value(event.action()))
        .max()
        .orElse(0);
  }
}
