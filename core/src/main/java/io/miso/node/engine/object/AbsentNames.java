package io.miso.node.engine.object;

import java.util.LinkedHashSet;
import java.util.Set;

/** The names that no peer had at their initial fetch. A shard remembers them, so that the next read need not ask again. */
final class AbsentNames {
  /** Beyond this, the oldest is forgotten, which costs only another fetch. */
  static final int MAX = 20_000;

  private final Set<Replica> replicas = new LinkedHashSet<>();

  void add(Replica replica) {
    if (replicas.add(replica) && replicas.size() > MAX) {
      forget(replicas.iterator().next());
    }
  }

  boolean contains(Replica replica) {
    return replicas.contains(replica);
  }

  void remove(Replica replica) {
    replicas.remove(replica);
  }

  /** Forgets the names that were not read since the previous call. */
  void forgetUnused() {
    replicas.stream().filter(each -> each.published().endsUse()).toList().forEach(this::forget);
  }

  /** Forgets the names that were fetched before their function's current era. */
  void forgetStale() {
    replicas.stream().filter(each -> !each.isOfCurrentEra()).toList().forEach(this::forget);
  }

  private void forget(Replica replica) {
    replicas.remove(replica);
    replica.object().reconsider(replica);
  }
}
