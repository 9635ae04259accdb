package io.miso.crdt;

import java.util.List;
import java.util.Set;

/** Separates a state by the replicas that wrote it. */
public final class WriterParts {
  private WriterParts() {}

  /** Returns the replicas that have content in a state. In a bounded counter, that includes the holders of rights. */
  public static Set<ReplicaId> writersOf(Crdt<?> state) {
    return state instanceof BoundedCounter ? state.replicas() : state.writers();
  }

  /** Returns the writers to separate instead of the given ones. The writers of a document follow those of its root, because their cells depend on each other. */
  public static Set<ReplicaId> separable(Crdt<?> state, Set<ReplicaId> writers) {
    if (!(state instanceof Document document)) {
      return writers;
    }
    Set<ReplicaId> separable = state.writers();
    separable.removeIf(writer -> {
      List<Dot> roots = document.store().rootsOfGroup(writer);
      return roots.isEmpty()
          ? !writers.contains(writer)
          : !roots.stream().allMatch(root -> writers.contains(root.replica()));
    });
    return separable;
  }

  /**
   * Returns the writes of some replicas, with the state's deadlines.
   *
   * @throws IllegalArgumentException for only some writers of a bounded counter, whose rows depend on each other
   */
  public static Crdt<?> writtenBy(Crdt<?> state, Set<ReplicaId> writers) {
    if (isWhole(state, writers)) {
      return state;
    }
    Set<ReplicaId> others = state.replicas();
    others.removeAll(writers);
    return ((CausalCrdt<?, ?>) state).without(others);
  }

  /** Returns the delta that deletes the result of {@link #writtenBy}. If that is all content, it also cancels the deadlines, including those that have passed. */
  public static Crdt<?> deletionOf(Crdt<?> state, Set<ReplicaId> writers) {
    if (isWhole(state, writers)) {
      return state
          .delete()
          .delta()
          .withMetadata(state.deadlines().map(Lifetime::deleted), state.writeTimes());
    }
    return state instanceof Document document
        ? document.removalOfRoots(root -> writers.contains(root.replica()))
        : ((CausalCrdt<?, ?>) state).deletionOf(writers);
  }

  private static boolean isWhole(Crdt<?> state, Set<ReplicaId> writers) {
    boolean isWhole = writers.containsAll(writersOf(state));
    if (!isWhole && state instanceof BoundedCounter) {
      throw new IllegalArgumentException("a bounded counter cannot be separated by its writers");
    }
    return isWhole;
  }
}
