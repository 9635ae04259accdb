package io.miso.crdt;

import static io.miso.crdt.Deadlines.NEVER;
import static io.miso.crdt.Deadlines.RETAINED_LIFETIMES;
import static io.miso.crdt.Deadlines.RETENTION_MS;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Removes expired data from a state. A purge forgets a replica instead of deleting its writes, so it takes nothing from peers: a peer that has renewed the
 * deadline sends the writes back. Only the {@linkplain Expiration#expiredPartsOf expired part} of a replica that remains is deleted.
 *
 * <p>A state retains its last {@link Deadlines#RETAINED_LIFETIMES} expired lifetimes, each for {@link Deadlines#RETENTION_MS}. After that, a lifetime remains
 * without its writes for as long as it is needed as a tombstone.
 */
final class Purge<S extends CausalCrdt<S, T>, T extends Store<T>> {

  /**
   * The extent of a purge.
   *
   * @param cutoffMs data that had expired by this time is no longer retained
   * @param nowMs the current time
   * @param inSync true if all peers have been reachable for a while, so that none has an undelivered renewal or lacks a deadline
   */
  record Scope(long cutoffMs, long nowMs, boolean inSync) {}

  /** If replication takes longer than the TTL, each lifetime overlaps the next. Such a group is evicted as soon as it has expired. */
  private static final int MAX_GROUP_SIZE = 32;

  private final S state;
  private final Deadlines deadlines;
  private final Expiration<S, T> expiration;
  private final Set<ReplicaId> excluded;

  /** True if the state is the tombstone of a deletion. Forgetting it would let a concurrent renewal bring the deleted writes back. */
  private final boolean deleted;

  /** The lifetimes that may be dropped, by effective deadline. Those with the same deadline may depend on each other, so they are dropped together. */
  private final List<Group> groups;

  /** @param orderMs orders successive lifetimes, even if a deadline was set to a time in the past */
  private record Group(long deadlineMs, long orderMs, long keepUntilMs, int size) {
    private Group merge(Group other) {
      return new Group(
          deadlineMs,
          Math.max(orderMs, other.orderMs),
          Math.max(keepUntilMs, other.keepUntilMs),
          size + other.size);
    }
  }

  /**
   * When the writes of the replicas that may be forgotten expire.
   *
   * @param firstMs the time at which the first write expires
   * @param minUnsyncedCutoffMs the lowest cutoff at which a purge deletes no expired part. A renewal could not undo that, so an earlier purge waits until the peers are in sync.
   */
  private record Losses(long firstMs, long minUnsyncedCutoffMs) {}

  /**
   * @param excluded replicas that must not be forgotten
   * @param pinned those of them that have live writes; the lifetimes that hide these writes are kept
   */
  Purge(S state, Set<ReplicaId> excluded, Set<ReplicaId> pinned) {
    this.state = state;
    this.deadlines = state.deadlines();
    this.expiration = state.expiration();
    this.excluded = excluded;
    this.deleted = !state.isLive() && deadlines.latest(Lifetime::isDeleted) != null;
    this.groups = new ArrayList<>(deadlines.lifetimes().size());
    for (Lifetime each : deadlines.lifetimes()) {
      long deadlineMs = deadlines.deadlineOf(each);
      if (deadlineMs != NEVER) {
        add(new Group(
            deadlineMs,
            Math.max(deadlineMs, each.startMs()),
            Math.max(deadlineMs, each.keepUntilMs()),
            1));
      }
    }
    for (ReplicaId replica : pinned) {
      groups.remove(groupOf(expiration.deadlineOf(replica)));
      groups.remove(groupOf(expiration.memberDeadlineOf(replica)));
    }
  }

  private void add(Group group) {
    Group known = groupOf(group.deadlineMs());
    if (known == null) {
      groups.add(group);
    } else {
      groups.set(groups.indexOf(known), known.merge(group));
    }
  }

  private @Nullable Group groupOf(long deadlineMs) {
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).deadlineMs() == deadlineMs) {
        return groups.get(i);
      }
    }
    return null;
  }

  /** Returns the time at which data that expires at the given time is no longer retained. */
  static long afterRetention(long deadlineMs) {
    return deadlineMs < NEVER - RETENTION_MS ? deadlineMs + RETENTION_MS : NEVER;
  }

  /** Returns the earliest time at which a purge removes something, or {@link Deadlines#NEVER}. */
  long dueMs(boolean inSync) {
    long firstMs = NEVER;
    for (Group group : groups) {
      firstMs = Math.min(firstMs, group.keepUntilMs());
    }
    Losses losses = losses();
    firstMs = Math.min(firstMs, losses.firstMs());
    firstMs = inSync ? firstMs : Math.max(firstMs, losses.minUnsyncedCutoffMs());
    long overflowMs = groups.size() > RETAINED_LIFETIMES ? order()[RETAINED_LIFETIMES] : NEVER;
    for (Group group : groups) {
      overflowMs =
          group.size() > MAX_GROUP_SIZE ? Math.min(overflowMs, group.orderMs()) : overflowMs;
    }
    return deleted ? overflowMs : Math.min(afterRetention(firstMs), overflowMs);
  }

  private Losses losses() {
    long firstMs = NEVER;
    long cutoffMs = Long.MIN_VALUE;
    for (ReplicaId replica : state.replicaList()) {
      if (!excluded.contains(replica)) {
        long allMs = expiration.deadlineOf(replica);
        long lossMs = firstLossMs(replica, allMs);
        firstMs = Math.min(firstMs, lossMs);
        cutoffMs = lossMs < allMs ? Math.max(cutoffMs, allMs) : cutoffMs;
      }
    }
    return new Losses(firstMs, cutoffMs);
  }

  /** Returns when the first of a replica's writes expires, given the time by which all have. */
  private long firstLossMs(ReplicaId replica, long allMs) {
    long partMs = expiration.partDeadlineOf(replica);
    return partMs < allMs
            && !state.join(expiration.expiredPartsOf(Set.of(replica), partMs)).equals(state)
        ? partMs
        : allMs;
  }

  private long[] order() {
    return groups.stream().mapToLong(Group::orderMs).sorted().toArray();
  }

  /**
   * Purges a state.
   *
   * @param target the state that was given to the constructor, or its part without the excluded replicas
   * @param dropsTombstones true to drop expired lifetimes and deletions even if a peer could still need them
   */
  S apply(S target, Scope extent, boolean dropsTombstones) {
    boolean onlyEvicts = (deleted && !dropsTombstones)
        || (!extent.inSync() && extent.cutoffMs() < losses().minUnsyncedCutoffMs());
    Scope scope = onlyEvicts ? new Scope(Long.MIN_VALUE, extent.nowMs(), false) : extent;
    long evictedMs = evictedUpTo(scope.nowMs());
    long cutoffMs = Math.max(scope.cutoffMs(), evictedMs);
    if (!deadlines.anyPassed(cutoffMs)) {
      return target;
    }
    Set<ReplicaId> forgotten = new HashSet<>(expiration.expiredAt(cutoffMs));
    Set<ReplicaId> late = new HashSet<>(expiration.partlyExpiredAt(cutoffMs));
    forgotten.removeAll(excluded);
    late.removeAll(excluded);

    List<Lifetime> kept = new ArrayList<>();
    long unprotectedMs = forgotten.stream().allMatch(deadlines::hasMember) ? 0 : NEVER;
    for (Lifetime each : deadlines.lifetimes()) {
      Group group = groupOf(deadlines.deadlineOf(each));
      if (group != null && group.orderMs() <= evictedMs) {
        unprotectedMs = Math.max(unprotectedMs, group.keepUntilMs());
      } else {
        kept.add(each);
      }
    }
    Deadlines rest = withoutUnneeded(
        inheritTombstone(Deadlines.of(kept, null), unprotectedMs, scope), scope, dropsTombstones);
    S content = target.without(forgotten).join(expiration.expiredPartsOf(late, cutoffMs));
    Set<ReplicaId> writers = content.replicas();
    S purged = content.withMetadata(
        rest.withObserved(expiration.observedOf(rest.members())),
        content
            .writeTimes()
            .filter(replica -> writers.contains(replica) || rest.hasMember(replica)));
    return purged.equals(target) ? target : purged;
  }

  /** Returns the position of the newest expired lifetime that is no longer retained because of their number. */
  private long evictedUpTo(long nowMs) {
    long[] order = order();
    int expired = 0;
    while (expired < order.length && order[expired] <= nowMs) {
      expired++;
    }
    long evictedMs =
        expired > RETAINED_LIFETIMES ? order[expired - RETAINED_LIFETIMES - 1] : Long.MIN_VALUE;
    for (Group group : groups) {
      if (group.size() > MAX_GROUP_SIZE && group.orderMs() <= nowMs) {
        evictedMs = Math.max(evictedMs, group.orderMs());
      }
    }
    return evictedMs;
  }

  /**
   * An open deadline hides every earlier write, so the latest expired one serves as the tombstone of evicted lifetimes and of forgotten replicas that were no
   * members.
   */
  private static Deadlines inheritTombstone(Deadlines kept, long untilMs, Scope scope) {
    Lifetime heir = kept.latest(each -> each.isOpen() && kept.deadlineOf(each) <= scope.nowMs());
    return heir == null
        ? kept
        : kept.map(each -> each.id().equals(heir.id()) ? each.keptUntil(untilMs) : each);
  }

  private Deadlines withoutUnneeded(Deadlines kept, Scope scope, boolean dropsTombstones) {
    Set<Long> needed = new HashSet<>();
    for (Lifetime each : kept.lifetimes()) {
      long deadlineMs = deadlines.deadlineOf(each);
      if (groupOf(deadlineMs) == null
          || deadlineMs > scope.cutoffMs()
          || (each.keepUntilMs() > scope.cutoffMs() && !dropsTombstones)) {
        needed.add(deadlineMs);
      }
    }
    return Deadlines.of(
        kept.lifetimes().stream()
            .filter(each -> needed.contains(deadlines.deadlineOf(each)))
            .toList(),
        null);
  }
}
