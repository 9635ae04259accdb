package io.miso.node.engine.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What an earlier process left on disk.
 *
 * @param copies those that have to be in memory; modifiable
 * @param aside the others, by function; modifiable
 */
public record SavedCopies(List<SavedCrdt> copies, Map<String, EvictedReplicas> aside) {

  /** Nothing. */
  public static SavedCopies none() {
    return new SavedCopies(new ArrayList<>(), new LinkedHashMap<>());
  }

  /** Functions of which there is something. */
  public Set<String> functions() {
    Set<String> functions = new LinkedHashSet<>(aside.keySet());
    copies.forEach(copy -> functions.add(copy.key().object().function()));
    return functions;
  }

  /** All of it, to be loaded: it does not stay here, where it would take as much memory again. */
  public SavedCopies take() {
    SavedCopies taken = new SavedCopies(List.copyOf(copies), new LinkedHashMap<>(aside));
    copies.clear();
    aside.clear();
    return taken;
  }
}
