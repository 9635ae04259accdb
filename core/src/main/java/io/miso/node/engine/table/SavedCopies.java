package io.miso.node.engine.table;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The replicas that an earlier process left on disk.
 *
 * @param copies the replicas that must be in memory; modifiable
 * @param storedFunctions the functions that have {@link StoredReplicas}; modifiable
 */
public record SavedCopies(List<SavedCrdt> copies, Set<String> storedFunctions) {

  public static SavedCopies none() {
    return new SavedCopies(new ArrayList<>(), new LinkedHashSet<>());
  }

  /** Returns the functions that have a replica. */
  public Set<String> functions() {
    Set<String> functions = new LinkedHashSet<>(storedFunctions);
    copies.forEach(copy -> functions.add(copy.key().object().function()));
    return functions;
  }

  /** Returns the contents and empties this instance, so that it does not retain the states. */
  public SavedCopies take() {
    SavedCopies taken = new SavedCopies(List.copyOf(copies), new LinkedHashSet<>(storedFunctions));
    copies.clear();
    storedFunctions.clear();
    return taken;
  }
}
