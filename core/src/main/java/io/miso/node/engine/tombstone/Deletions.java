package io.miso.node.engine.tombstone;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ids that deletions of one name have used up. A node that applies those deletions would ignore a restored value under these ids. Unlike a tombstone, this summary deletes
 * nothing, so any node may report it.
 *
 * @param replicas the replicas that have no write left
 * @param epochs the latest epoch of each deleted generation of a bounded counter
 * @param isComplete false if a node has not answered, or if the ids exceed the limit
 */
public record Deletions(Set<ReplicaId> replicas, Set<Long> epochs, boolean isComplete) {
  /** The limit for replicas and epochs together. They fit into a frame of the smallest size. */
  public static final int MAX_IDS = 512;

  public static final Deletions NONE = new Deletions(Set.of(), Set.of(), true);
  public static final Deletions UNKNOWN = new Deletions(Set.of(), Set.of(), false);

  public Deletions {
    replicas = Set.copyOf(replicas);
    epochs = Set.copyOf(epochs);
  }

  /**
   * Summarizes the deletions in a state.
   *
   * @param visible the same state without its expired data
   */
  public static Deletions in(Crdt<?> state, Crdt<?> visible) {
    if (state instanceof BoundedCounter counter) {
      Set<Long> epochs = counter.beginnings().stream()
          .filter(generation -> !generation.isLive())
          .map(BoundedCounter::era)
          .collect(Collectors.toSet());
      return NONE.and(new Deletions(Set.of(), epochs, true));
    }
    Set<ReplicaId> removed = new HashSet<>(state.replicas());
    removed.removeAll(visible.writers());
    return NONE.and(new Deletions(removed, Set.of(), true));
  }

  /** Returns the union, or only these ids if the union would exceed the limit. */
  public Deletions and(Deletions other) {
    Set<ReplicaId> allReplicas = new HashSet<>(replicas);
    allReplicas.addAll(other.replicas);
    Set<Long> allEpochs = new HashSet<>(epochs);
    allEpochs.addAll(other.epochs);
    return allReplicas.size() + allEpochs.size() > MAX_IDS
        ? completeOnlyIf(false)
        : new Deletions(allReplicas, allEpochs, isComplete && other.isComplete);
  }

  public Deletions completeOnlyIf(boolean condition) {
    return new Deletions(replicas, epochs, isComplete && condition);
  }
}
