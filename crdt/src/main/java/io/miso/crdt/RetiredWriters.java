package io.miso.crdt;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Stands for the old replica ids that a {@link LogProgress} no longer lists. It is internal, and serves triggers.
 *
 * @param latest for each node, the id up to which its ids are retired
 */
public record RetiredWriters(NavigableSet<ReplicaId> latest) {
  public static final RetiredWriters NONE = new RetiredWriters(Collections.emptyNavigableSet());

  /** Up to this many nodes stay although the log lacks them. */
  private static final int MAX_FORMER_NODES = 1_000;

  boolean contains(ReplicaId writer) {
    ReplicaId bound = latest.ceiling(writer);
    return bound != null && bound.hasNodeOf(writer);
  }

  /** Adds some ids, and with them the earlier ids of their nodes. */
  public RetiredWriters plus(Collection<ReplicaId> writers) {
    if (writers.stream().allMatch(this::contains)) {
      return this;
    }
    NavigableSet<ReplicaId> all = new TreeSet<>(latest);
    all.addAll(writers);
    NavigableSet<ReplicaId> next = new TreeSet<>();
    for (ReplicaId writer : all.descendingSet()) {
      if (next.isEmpty() || !next.first().hasNodeOf(writer)) {
        next.add(writer);
      }
    }
    return new RetiredWriters(Collections.unmodifiableNavigableSet(next));
  }

  /** Keeps only the retired ids of a log, if there are too many others. A node without storage is a new node at each start. */
  RetiredWriters limitedFor(List<ReplicaId> writers) {
    return latest.size() <= writers.size() + MAX_FORMER_NODES
        ? this
        : NONE.plus(writers.stream().filter(this::contains).toList());
  }
}
