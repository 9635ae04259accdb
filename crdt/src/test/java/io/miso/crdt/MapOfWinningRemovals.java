package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A map with a set and a flag under one key in which taking away wins, so that what is not to be seen is kept beside what is. */
final class MapOfWinningRemovals extends Subject<ORMap> {

  private static final Value KEY = Value.of("k");
  private static final Field SET = new Field(KEY, CrdtType.RW_SET);
  private static final Field FLAG = new Field(KEY, CrdtType.DW_FLAG);

  @Override
  ORMap empty() {
    return ORMap.empty();
  }

  @Override
  List<Action> actions() {
    return List.of(
        new Action("add", 1),
        new Action("take", 1),
        new Action("enable", 2),
        new Action("disable", 2),
        new Action("remove", 0));
  }

  @Override
  Mutation<ORMap> mutate(ORMap state, ReplicaId replica, Action action) {
    Value element = Value.of(action.argument());
    return switch (action.verb()) {
      case "add" -> state.update(KEY, RWSet.empty(), set -> set.add(replica, element));
      case "take" -> state.update(KEY, RWSet.empty(), set -> set.remove(replica, element));
      case "enable" -> state.update(KEY, DWFlag.empty(), flag -> flag.enable(replica));
      case "disable" -> state.update(KEY, DWFlag.empty(), flag -> flag.disable(replica));
      default -> state.remove(KEY);
    };
  }

  @Override
  boolean writes(Action action) {
    return !action.is("remove");
  }

  /** What the fields show; as many as {@code size} counts, and none that {@code contains} denies. */
  @Override
  Object read(ORMap state) {
    Map<Field, Object> read = new TreeMap<>();
    for (Field field : state.fields()) {
      read.put(
          field,
          field.equals(SET)
              ? Subjects.numbers(state.get(KEY, RWSet.empty()).values())
              : state.get(KEY, DWFlag.empty()).value());
    }
    boolean agree = state.size() == read.size()
        && state.keys().size() == (read.isEmpty() ? 0 : 1)
        && state.contains(KEY) == !read.isEmpty();
    return agree ? read : "keys, size and contains differ: " + read;
  }

  /**
   * The element is there if some add of it, and no take, was seen by no later write of it, no removal of the key and no deletion; the flag, if that
   * holds of enabling and disabling. Nothing else is to be seen.
   */
  @Override
  Object expectedValue(List<Event<ORMap>> visible) {
    Map<Field, Object> read = new TreeMap<>();
    if (stands(visible, "add") && !stands(visible, "take")) {
      read.put(SET, Set.of(1));
    }
    if (stands(visible, "enable") && !stands(visible, "disable")) {
      read.put(FLAG, true);
    }
    return read;
  }

  private boolean stands(List<Event<ORMap>> visible, String verb) {
    return !standing(
            visible,
            verb,
            (later, write) -> isDeletion(later)
                || later.action().is("remove")
                || later.action().argument() == write.action().argument())
        .isEmpty();
  }

  @Override
  ORMap rebuilt(ORMap state) {
    return ORMap.of(state.entries(), state.context());
  }
}
