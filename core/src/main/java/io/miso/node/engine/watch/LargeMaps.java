package io.miso.node.engine.watch;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import java.util.List;
import java.util.function.Consumer;

/** Maps that have too many fields to send whole after each change. Watchers receive the changed fields instead. */
public final class LargeMaps {

  /** The largest map that is sent whole. */
  public static final int MOST_FIELDS = LargeSets.MOST_ELEMENTS;

  private LargeMaps() {}

  public static boolean isOne(Crdt<?> state) {
    return state instanceof ORMap map
        ? map.fieldCount() > MOST_FIELDS
        : Views.isMap(state) && ((CellBased) state).size() > MOST_FIELDS;
  }

  /** Returns the fields in order. The list can include fields without content. */
  public static List<Field> ordered(Crdt<?> state) {
    return state instanceof ORMap map
        ? map.heldFields()
        : ComputedList.of(((CellBased) state).storedKeys(), LargeMaps::register);
  }

  /** Returns true if a field of {@link #ordered} or {@link #forEachChanged} has content. */
  public static boolean shows(Crdt<?> state, Field field) {
    return state instanceof ORMap map ? map.shows(field) : Views.get(state, field.key()) != null;
  }

  /** Reads the whole value of a field. */
  public static OperationResult read(Crdt<?> state, Field field) {
    return OperationResult.of(state, new Question(List.of(field), new Question.Whole()));
  }

  /** Visits the fields that may differ between two states of a map, possibly several times. The time is proportional to their number. */
  public static void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<Field> action) {
    // A state that was decoded anew shares nothing with the earlier one.
    boolean compares = Published.isSmall(after);
    Consumer<Field> candidate = field -> {
      if (!compares || !isUnchanged(before, after, field)) {
        action.accept(field);
      }
    };
    if (after instanceof ORMap map) {
      map.forEachChanged((ORMap) before, candidate);
    } else {
      ((CellBased) after)
          .forEachChangedKey((CellBased) before, key -> candidate.accept(register(key)));
    }
  }

  private static boolean isUnchanged(Crdt<?> before, Crdt<?> after, Field field) {
    return shows(before, field)
        && shows(after, field)
        && read(before, field).equals(read(after, field));
  }

  private static Field register(Value key) {
    return new Field(key, CrdtType.LWW_REGISTER);
  }
}
