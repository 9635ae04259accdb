package io.miso.crdt;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which writes of a state have expired. The result depends only on the state and the time, so replicas with equal states agree.
 *
 * <p>The writes of one replica id expire together:
 *
 * <ul>
 *   <li>A member of a lifetime expires at that lifetime's deadline.
 *   <li>Any other replica expires at the first open deadline after its last write.
 *   <li>A member that wrote after its deadline, because it did not know the deadline, is a <em>late writer</em>. Only its {@linkplain Deadlines#observed()
 *       observed} writes expire at that deadline. For the rest, it counts as a replica that is no member.
 * </ul>
 *
 * <p>A {@link Document} expires as a whole: all writers of its parts follow the {@linkplain Store#anchorsOf writes of its root}.
 */
record Expiration<S extends CausalCrdt<S, T>, T extends Store<T>>(S state) {

  /** Returns the time by which all writes of a replica have expired. */
  long deadlineOf(ReplicaId replica) {
    List<Dot> anchors = state.store().anchorsOf(replica);
    return anchors.isEmpty() ? ownDeadlineOf(replica) : lastDeadlineOf(anchors);
  }

  private long lastDeadlineOf(List<Dot> writes) {
    long lastMs = Long.MIN_VALUE;
    for (Dot write : writes) {
      long ownMs = ownDeadlineOf(write.replica());
      boolean isObserved = observed().context().contains(write);
      lastMs = Math.max(
          lastMs, isObserved ? Math.min(ownMs, lifetimeDeadlineOf(write.replica())) : ownMs);
    }
    return lastMs;
  }

  private long ownDeadlineOf(ReplicaId replica) {
    Lifetime lifetime = state.deadlines().lifetimeOf(replica);
    if (lifetime != null && !isLate(replica, lifetime)) {
      return state.deadlines().deadlineOf(lifetime);
    }
    long lastWriteMs = state.writeTimes().get(replica);
    return lastWriteMs == WriteTimes.UNKNOWN
        ? Deadlines.NEVER
        : state.deadlines().firstOpenAfter(lastWriteMs);
  }

  /** Returns the time by which the observed writes of a replica have expired, or {@link Deadlines#NEVER} if it is no member. */
  long memberDeadlineOf(ReplicaId replica) {
    long deadlineMs = lifetimeDeadlineOf(replica);
    List<Dot> anchors = state.store().anchorsOf(replica);
    return anchors.isEmpty() || deadlineMs == Deadlines.NEVER
        ? deadlineMs
        : lastDeadlineOf(anchors);
  }

  private long lifetimeDeadlineOf(ReplicaId replica) {
    Lifetime lifetime = state.deadlines().lifetimeOf(replica);
    return lifetime == null ? Deadlines.NEVER : state.deadlines().deadlineOf(lifetime);
  }

  /** Observed writes expire even if their time is after the deadline, as with a deadline in the past or a clock that is ahead. */
  private boolean isLate(ReplicaId member, Lifetime lifetime) {
    return !lifetime.isLegacy()
        && state.writeTimes().get(member) >= state.deadlines().deadlineOf(lifetime)
        && state.exceeds(observed(), member);
  }

  /** Returns the replicas whose writes have all expired at the given time. */
  Set<ReplicaId> expiredAt(long timeMs) {
    return select(replica -> hasPassed(deadlineOf(replica), timeMs));
  }

  /** Returns the late writers whose observed writes have expired at the given time, but not yet their other writes. */
  Set<ReplicaId> partlyExpiredAt(long timeMs) {
    return select(replica ->
        hasPassed(observedDeadlineOf(replica), timeMs) && !hasPassed(deadlineOf(replica), timeMs));
  }

  /** Returns when the observed writes of a late writer expire without its others. In a document they never do, because a renewal would lack them. */
  long observedDeadlineOf(ReplicaId replica) {
    return state instanceof Document ? Deadlines.NEVER : memberDeadlineOf(replica);
  }

  private Set<ReplicaId> select(Predicate<ReplicaId> test) {
    Set<ReplicaId> selected = Set.of();
    for (ReplicaId replica : state.replicaList()) {
      selected = test.test(replica) ? ReplicaSets.plus(selected, replica) : selected;
    }
    return selected;
  }

  private static boolean hasPassed(long deadlineMs, long timeMs) {
    return deadlineMs != Deadlines.NEVER && deadlineMs <= timeMs;
  }

  /** Returns the delta that deletes the observed writes of some replicas. */
  S observedOf(Set<ReplicaId> replicas) {
    return replicas.isEmpty() ? state.emptyState() : observed().only(replicas);
  }

  /** Returns the observed writes of the members whose last write is after their deadline. No other observed write affects what has expired. */
  S observedAfterDeadline() {
    Set<ReplicaId> members = state.deadlines().members();
    members.removeIf(member -> state.writeTimes().get(member) < lifetimeDeadlineOf(member));
    return observedOf(members);
  }

  private S observed() {
    return state.deadlines().observed().map(state::cast).orElseGet(state::emptyState);
  }

  /** Returns the state without the expired writes and the expired lifetimes. */
  S visibleAt(long timeMs) {
    if (!state.deadlines().anyPassed(timeMs)) {
      return state;
    }
    return state
        .without(expiredAt(timeMs))
        .join(observedOf(partlyExpiredAt(timeMs)))
        .withDeadlines(state.deadlines().pendingAt(timeMs));
  }

  /** See {@link Crdt#endMs}. */
  long endMs() {
    if (!state.isLive()) {
      Lifetime open = state.deadlines().latestOpen();
      return open == null ? Deadlines.NEVER : state.deadlines().deadlineOf(open);
    }
    Set<ReplicaId> writers = state.writers();
    if (state instanceof Document) {
      // Cells that wait for their parents do not keep it alive.
      writers.removeIf(writer -> state.store().anchorsOf(writer).isEmpty());
    }
    long lastMs = writers.isEmpty() ? Deadlines.NEVER : Long.MIN_VALUE;
    for (ReplicaId writer : writers) {
      lastMs = Math.max(lastMs, deadlineOf(writer));
    }
    return lastMs;
  }
}
