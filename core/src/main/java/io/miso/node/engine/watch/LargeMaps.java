package io.miso.node.engine.watch;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import java.util.AbstractList;
import java.util.List;
import java.util.NavigableSet;
import java.util.RandomAccess;
import java.util.TreeSet;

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
        : new RegisterFields(((CellBased) state).storedKeys());
  }

  /** Returns true if a field of {@link #ordered} or {@link #difference} has content. */
  public static boolean shows(Crdt<?> state, Field field) {
    return state instanceof ORMap map ? map.shows(field) : Views.get(state, field.key()) != null;
  }

  /** Reads the whole value of a field. */
  public static OperationResult read(Crdt<?> state, Field field) {
    return OperationResult.of(state, new Question(List.of(field), new Question.Whole()));
  }

  /** Like {@link #difference(ORMap, ORMap)}, also for two states of a type that has the view of a map. */
  public static NavigableSet<Field> difference(Crdt<?> before, Crdt<?> after) {
    NavigableSet<Field> fields = new TreeSet<>();
    if (after instanceof ORMap map) {
      map.forEachChanged((ORMap) before, fields::add);
    } else {
      ((CellBased) after).forEachChangedKey((CellBased) before, key -> fields.add(register(key)));
    }
    if (Published.isSmall(after)) {
      // A state that was decoded anew shares nothing with the earlier one.
      fields.removeIf(field -> shows(before, field)
          && shows(after, field)
          && read(before, field).equals(read(after, field)));
    }
    return fields;
  }

  /** Returns the fields that may differ between two states of a map, in time proportional to their number. */
  public static NavigableSet<Field> difference(ORMap before, ORMap after) {
    NavigableSet<Field> fields = new TreeSet<>();
    after.forEachChanged(before, fields::add);
    return fields;
  }

  private static Field register(Value key) {
    return new Field(key, CrdtType.LWW_REGISTER);
  }

  private static final class RegisterFields extends AbstractList<Field> implements RandomAccess {
    private final List<Value> keys;

    RegisterFields(List<Value> keys) {
      this.keys = keys;
    }

    @Override
    public Field get(int index) {
      return register(keys.get(index));
    }

    @Override
    public int size() {
      return keys.size();
    }
  }
}
