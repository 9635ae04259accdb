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
 * <p>{@link DocumentExpiration} applies these rules only to the roots of a document.
 */
sealed class Expiration<S extends CausalCrdt<S, T>, T extends Store<T>> permits DocumentExpiration {
  final S state;

  Expiration(S state) {
    this.state = state;
  }

  /** Returns the time by which all writes of a replica have expired. */
  long deadlineOf(ReplicaId replica) {
    return ownDeadlineOf(replica);
  }

  /** Returns the time from which a replica's id must not be used, because some of its writes may have expired. */
  long firstDeadlineOf(ReplicaId replica) {
    return Math.min(memberDeadlineOf(replica), deadlineOf(replica));
  }

  final long ownDeadlineOf(ReplicaId replica) {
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
  final long memberDeadlineOf(ReplicaId replica) {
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

  /** Returns the replicas that have an {@linkplain #expiredPartsOf expired part} at the given time, and other writes that have not expired. */
  Set<ReplicaId> partlyExpiredAt(long timeMs) {
    return select(replica ->
        hasPassed(partDeadlineOf(replica), timeMs) && !hasPassed(deadlineOf(replica), timeMs));
  }

  /** Returns when the first {@linkplain #expiredPartsOf part} of a replica's writes expires, or {@link Deadlines#NEVER}. */
  long partDeadlineOf(ReplicaId replica) {
    return memberDeadlineOf(replica);
  }

  /** Returns the delta that deletes the expired writes of replicas whose {@link #partDeadlineOf} has passed: their observed ones. */
  S expiredPartsOf(Set<ReplicaId> replicas, long timeMs) {
    return observedOf(replicas);
  }

  /** Returns those of the visible replicas to which a new deadline applies. */
  List<ReplicaId> renewable(List<ReplicaId> visible, long timeMs) {
    return visible;
  }

  private Set<ReplicaId> select(Predicate<ReplicaId> test) {
    Set<ReplicaId> selected = Set.of();
    for (ReplicaId replica : state.replicaList()) {
      selected = test.test(replica) ? ReplicaSets.plus(selected, replica) : selected;
    }
    return selected;
  }

  static boolean hasPassed(long deadlineMs, long timeMs) {
    return deadlineMs != Deadlines.NEVER && deadlineMs <= timeMs;
  }

  /** Returns the delta that deletes the observed writes of some replicas. */
  S observedOf(Set<ReplicaId> replicas) {
    return replicas.isEmpty() ? state.emptyState() : observed().only(replicas);
  }

  /** Returns the observed writes of the members whose last write is after their deadline. No other observed write affects what has expired. */
  S observedAfterDeadline() {
    Set<ReplicaId> members = state.deadlines().members();
    members.removeIf(member -> state.writeTimes().get(member) < memberDeadlineOf(member));
    return observedOf(members);
  }

  final S observed() {
    return state.deadlines().observed().map(state::cast).orElseGet(state::emptyState);
  }

  /** Returns the state without the expired writes and the expired lifetimes. */
  S visibleAt(long timeMs) {
    if (!state.deadlines().anyPassed(timeMs)) {
      return state;
    }
    return state
        .without(expiredAt(timeMs))
        .join(expiredPartsOf(partlyExpiredAt(timeMs), timeMs))
        .withDeadlines(state.deadlines().pendingAt(timeMs));
  }

  /** See {@link Crdt#endMs}. */
  long endMs() {
    if (!state.isLive()) {
      Lifetime open = state.deadlines().latestOpen();
      return open == null ? Deadlines.NEVER : state.deadlines().deadlineOf(open);
    }
    return contentEndMs();
  }

  /** Returns when the last content of a live state expires. */
  long contentEndMs() {
    Set<ReplicaId> writers = state.writers();
    long lastMs = writers.isEmpty() ? Deadlines.NEVER : Long.MIN_VALUE;
    for (ReplicaId writer : writers) {
      lastMs = Math.max(lastMs, deadlineOf(writer));
    }
    return lastMs;
  }
}
