package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Maps that have too many fields to send whole after each change. Watchers receive the changed fields instead. */
public final class LargeMaps {

  /** The largest map that is sent whole. */
  public static final int MOST_FIELDS = LargeSets.MOST_ELEMENTS;

  private LargeMaps() {}

  public static boolean isOne(Crdt<?> state) {
    return state instanceof ORMap map && map.fieldCount() > MOST_FIELDS;
  }

  /** Returns the fields that may differ between two states of a map, in time proportional to their number. */
  public static NavigableSet<Field> difference(ORMap before, ORMap after) {
    NavigableSet<Field> fields = new TreeSet<>();
    after.forEachChanged(before, fields::add);
    return fields;
  }
}
