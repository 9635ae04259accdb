package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Derives a delta from two versions of a collection. It reads only the pages that they do not share, and none of a writer that was purged. */
final class StateChanges {
  private StateChanges() {}

  /**
   * Returns a delta that any replica can join.
   *
   * @throws TooLargeException if its removals do not fit into the heap
   */
  static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>> S exactly(
      S before, S after) {
    return between(before, after, RemovedDots.exactly());
  }

  /** Returns a delta for a replica that has the earlier version, or is being sent it. Its context is smaller than that of {@link #exactly}. */
  static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>> S inOrder(
      S before, S after) {
    return between(before, after, RemovedDots.withGaps(before));
  }

  private static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>>
      S between(S before, S after, RemovedDots removed) {
    Set<ReplicaId> remaining = new HashSet<>(after.context().replicas());
    List<Live<W>> added = new ArrayList<>();
    after
        .store()
        .dots()
        .diff(
            before.store().dots(),
            remaining::contains,
            live -> removed.add(live.dot()),
            added::add);
    return after.withContent(
        after.store().holding(added),
        after
            .context()
            .minus(before.context())
            .join(before.context().without(remaining))
            .join(removed.toContext()));
  }
}
