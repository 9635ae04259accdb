package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Maps that have too many fields to be told as a whole at each change. */
public final class LargeMaps {

  /** Of a map that is told as a whole. */
  public static final int MOST_FIELDS = LargeSets.MOST_ELEMENTS;

  private LargeMaps() {}

  public static boolean isOne(Crdt<?> state) {
    return state instanceof ORMap map && map.fieldCount() > MOST_FIELDS;
  }

  /** The fields that may differ between two states of one map. Costs little more than that. */
  public static NavigableSet<Field> difference(ORMap before, ORMap after) {
    NavigableSet<Field> fields = new TreeSet<>();
    after.forEachChanged(before, fields::add);
    return fields;
  }
}
