package io.miso.crdt;

import java.util.HashSet;
import java.util.Set;

/** Builds sets of replica ids. Most have at most one, and then need no hash table. */
final class ReplicaSets {

  private ReplicaSets() {}

  /** Adds an id to an empty set or to an earlier result, which the caller must not use again. */
  static Set<ReplicaId> plus(Set<ReplicaId> replicas, ReplicaId added) {
    if (replicas.isEmpty()) {
      return Set.of(added);
    }
    Set<ReplicaId> more = replicas instanceof HashSet ? replicas : new HashSet<>(replicas);
    more.add(added);
    return more;
  }
}
