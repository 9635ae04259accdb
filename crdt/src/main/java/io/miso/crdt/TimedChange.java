package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Local changes to a CRDT at one point in time. The caller mutates {@link #visible()}, and passes each mutation to this class, which records the time of writes,
 * maintains the deadlines and collects the delta. Not thread-safe.
 *
 * @param <S> the type of the CRDT
 */
public final class TimedChange<S extends Crdt<S>> {

  /**
   * The circumstances of a change.
   *
   * @param nowMs the local time as Unix time in milliseconds
   * @param replicated false only if no peer has received any part of the CRDT
   * @param legacyPeers true to create lifetimes by the rules of release 0.2, as stored data may have them. A node never sets it.
   */
  public record Context(long nowMs, boolean replicated, boolean legacyPeers) {

    /** Returns the context for a replicated CRDT whose peers all run this release. */
    public static Context at(long nowMs) {
      return new Context(nowMs, true, false);
    }
  }

  private final Context context;
  private final S initial;
  private S state;
  private S visible;
  private @Nullable S delta;

  /** All deltas if there are several, and {@link #delta} then caches their join. */
  private @Nullable DeltaSeries deltas;

  private TimedChange(S state, S visible, Context context) {
    this.context = context;
    this.initial = state;
    this.state = state;
    this.visible = visible;
  }

  /** Begins a change to a state. */
  public static <S extends Crdt<S>> TimedChange<S> of(S state, Context context) {
    S current = state.asOf(context.nowMs());
    return new TimedChange<>(current, current.at(context.nowMs()), context);
  }

  /**
   * Begins a change to a state whose type is known only at run time.
   *
   * @param state the state {@link Crdt#asOf} the time of the change
   * @param visible the state {@link Crdt#at} that time
   */
  @SuppressWarnings("unchecked") // a CRDT is an instance of its own type parameter
  public static <S extends Crdt<S>> TimedChange<S> of(
      Crdt<S> state, Crdt<?> visible, Context context) {
    return new TimedChange<>((S) state, (S) visible, context);
  }

  /** Returns the whole state, including expired data. */
  public S state() {
    return state;
  }

  /** Returns the state without expired data. */
  public S visible() {
    return visible;
  }

  /** Returns the delta of all changes so far, which is empty if there were none. */
  public S delta() {
    if (delta == null && deltas != null) {
      delta = cast(deltas.join());
    }
    return delta == null ? cast(state.type().empty()) : delta;
  }

  /** Returns true if {@link #delta} is not empty, without computing it. */
  public boolean hasDelta() {
    return deltas != null || (delta != null && !delta.isEmpty());
  }

  /**
   * Returns true if the caller may write or set a deadline under a replica id. Otherwise it needs a fresh id, because the writes of one id expire together.
   */
  public boolean mayWriteAs(ReplicaId replica) {
    if (state.deadlines().isEmpty()) {
      return true;
    }
    if (state instanceof Document document && document.expiration().wrotePredecessor(replica)) {
      return false;
    }
    if (continuesOnlyLifetime(replica)) {
      return true;
    }
    Expiration<?, ?> expiration = causal(state).expiration();
    if (expiration.firstDeadlineOf(replica) <= context.nowMs()) {
      return false;
    }
    Lifetime current = currentLifetime();
    if (current == null) {
      return expiration.memberDeadlineOf(replica) == Deadlines.NEVER || !visible.isLive();
    }
    long currentMs = visible.deadlines().deadlineOf(current);
    long lastWriteMs = state.writeTimes().get(replica);
    return lastWriteMs < currentMs
        && (expiration.deadlineOf(replica) == currentMs
            || (lastWriteMs == WriteTimes.UNKNOWN && !state.deadlines().hasMember(replica)));
  }

  /** Returns true if the state has one lifetime, which is open and pending, and covers all writes of the replica. */
  private boolean continuesOnlyLifetime(ReplicaId replica) {
    List<Lifetime> all = state.deadlines().lifetimes();
    Lifetime first = all.get(0);
    return all.size() == 1
        && first.isOpen()
        && first.hasMember(replica)
        && Math.max(context.nowMs(), state.writeTimes().get(replica)) < first.deadlineMs();
  }

  /** Applies a write. It expires with the rest of the CRDT. The first write after a deletion removes the deadline. */
  public void write(Mutation<? extends Crdt<?>> mutation, ReplicaId writer) {
    if (mutation.delta().isEmpty()) {
      return;
    }
    Lifetime current = currentLifetime();
    Deadlines pending = visible.deadlines();
    if (current != null) {
      pending = pending.replace(enrol(open(current), List.of(writer)));
    } else if (!pending.isEmpty() && !visible.isLive()) {
      pending = pending.map(each -> each.deadlineMs() == Deadlines.NEVER
          ? each
          : each.withDeadline(writer, Deadlines.NEVER).withMembers(List.of(writer)));
    }
    apply(mutation, writer, pending);
  }

  /** Applies a write and sets the deadline. */
  public void write(Mutation<? extends Crdt<?>> mutation, ReplicaId writer, long deadlineMs) {
    if (!mutation.delta().isEmpty()) {
      apply(mutation, writer, visible.deadlines());
    }
    expireAt(writer, deadlineMs);
  }

  /** Applies a mutation that only removes content. The CRDT keeps its deadline, even if it becomes empty. */
  public void remove(Mutation<? extends Crdt<?>> mutation) {
    if (!mutation.delta().isEmpty()) {
      Lifetime current = currentLifetime();
      Deadlines pending = visible.deadlines();
      apply(mutation, null, current == null ? pending : pending.replace(open(current)));
    }
  }

  /** Applies the mutation of {@link Crdt#delete}. Later writes do not inherit the deadline. */
  public void delete(Mutation<? extends Crdt<?>> mutation) {
    delete(mutation, null);
  }

  /**
   * Like {@link #delete(Mutation)}, for the mutation of {@link CellBased#clear}.
   *
   * @param writer the replica that wrote resets; null if the mutation has no new dots
   */
  public void delete(Mutation<? extends Crdt<?>> mutation, @Nullable ReplicaId writer) {
    Deadlines deleted = visible.deadlines().map(Lifetime::deleted);
    if (!mutation.delta().isEmpty() || !deleted.isEmpty()) {
      apply(mutation, writer, deleted);
    }
  }

  /** Returns true if a deadline can be set: the CRDT has content, or is empty but still has an open lifetime. Unlike {@link Crdt#exists}, this includes an empty CRDT whose deadline was removed. */
  public boolean exists() {
    return visible.isLive() || visible.deadlines().latestOpen() != null;
  }

  /**
   * Sets the deadline if the CRDT {@link #exists}. Postponing a deadline takes constant time. Setting the first one, or an earlier one, also records the
   * observed writes of other replicas.
   *
   * @param deadlineMs Unix time in milliseconds; {@link Deadlines#NEVER} removes the deadline
   */
  public void expireAt(ReplicaId setter, long deadlineMs) {
    Deadlines pending = visible.deadlines();
    if (!exists()) {
      return;
    }
    List<ReplicaId> replicas = renewableReplicas();
    List<ReplicaId> newMembers = newMembers(replicas, setter);
    Lifetime first =
        pending.isEmpty() ? Lifetime.create(setter) : pending.lifetimes().get(0);
    Lifetime renewedFirst = open(enrol(first, newMembers)).withDeadline(setter, deadlineMs);
    Deadlines renewed = pending.lifetimes().size() <= 1
        ? Deadlines.of(renewedFirst)
        : pending.map(each -> each.id().equals(first.id())
            ? renewedFirst
            : open(each).withDeadline(setter, deadlineMs));
    renewed = renewed.withObserved(observed(replicas, setter, deadlineMs));

    WriteTimes times = state.writeTimes().get(setter) == WriteTimes.UNKNOWN
        ? WriteTimes.NONE.with(setter, context.nowMs())
        : WriteTimes.NONE;
    S change = cast(expiredWritesOf(newMembers).withMetadata(renewed, times));
    // Each renewed lifetime is a later version of a pending one, so the two need no join.
    S withRenewed = visible.withMetadata(
        renewed.withObserved(pending.observed().orElse(null)), visible.writeTimes());
    boolean onlyRenews =
        newMembers.isEmpty() && times.size() == 0 && renewed.observed().isEmpty();
    assert !onlyRenews || withRenewed.join(change).equals(withRenewed) : "a renewal has content";
    commit(change, onlyRenews ? withRenewed : withRenewed.join(change));
  }

  /** Returns the replicas to which a new deadline applies. */
  private List<ReplicaId> renewableReplicas() {
    List<ReplicaId> replicas = causal(visible).replicaList();
    return state.deadlines().anyPassed(context.nowMs())
        ? causal(state).expiration().renewable(replicas, context.nowMs())
        : replicas;
  }

  /** Returns those of the replicas and the setter that are in no pending lifetime. */
  private List<ReplicaId> newMembers(List<ReplicaId> replicas, ReplicaId setter) {
    Deadlines pending = visible.deadlines();
    List<ReplicaId> found = pending.hasMember(setter) ? List.of() : List.of(setter);
    for (int i = 0; i < replicas.size(); i++) {
      ReplicaId replica = replicas.get(i);
      if (!replica.equals(setter) && !pending.hasMember(replica)) {
        found = found instanceof ArrayList ? found : new ArrayList<>(found);
        found.add(replica);
      }
    }
    return found;
  }

  /** Returns the deletion of the new members' expired writes. A late writer must not bring them into the new lifetime. */
  private Crdt<?> expiredWritesOf(List<ReplicaId> newMembers) {
    if (newMembers.isEmpty() || state.deadlines().observed().isEmpty()) {
      return state.type().empty();
    }
    Expiration<?, ?> expiration = causal(state).expiration();
    Set<ReplicaId> late = new HashSet<>(newMembers);
    late.removeIf(replica -> expiration.partDeadlineOf(replica) > context.nowMs());
    return expiration.expiredPartsOf(late, context.nowMs());
  }

  /** Returns the writes to record with a new deadline: those of every replica that could still write after the deadline without knowing it. */
  private @Nullable Crdt<?> observed(List<ReplicaId> replicas, ReplicaId setter, long deadlineMs) {
    Deadlines pending = visible.deadlines();
    if (deadlineMs == Deadlines.NEVER
        || (context.legacyPeers() && pending.latest(each -> !each.isLegacy()) == null)) {
      return null;
    }
    Set<ReplicaId> recorded = Set.of();
    boolean earlier = isEarlier(deadlineMs);
    for (int i = 0; i < replicas.size(); i++) {
      ReplicaId replica = replicas.get(i);
      if (visible.writeTimes().get(replica) >= deadlineMs
          || (!replica.equals(setter) && (earlier || !pending.hasMember(replica)))) {
        recorded = ReplicaSets.plus(recorded, replica);
      }
    }
    return recorded.isEmpty() ? null : causal(visible).deletionOf(recorded);
  }

  /** Returns true if a deadline brings a pending one forward, or replaces a legacy one. */
  private boolean isEarlier(long deadlineMs) {
    Deadlines pending = visible.deadlines();
    // With a sliding TTL, clock skew makes many renewals slightly earlier than the one before.
    long toleranceMs = Math.max(0, deadlineMs - context.nowMs()) / 100;
    return pending.anyLegacyOrAfter(deadlineMs, toleranceMs);
  }

  /** Returns the lifetime that the next write joins, or null if the CRDT has no deadline. */
  private @Nullable Lifetime currentLifetime() {
    Deadlines pending = visible.deadlines();
    if (pending.isEmpty()) {
      return null;
    }
    Lifetime open = pending.latestOpen();
    if (open != null) {
      return open;
    }
    // A deleted or legacy lifetime is still current if it covers all remaining content.
    boolean expires = pending.firstAfter(Long.MIN_VALUE) != Deadlines.NEVER;
    long endMs = expires ? visible.endMs() : Deadlines.NEVER;
    return endMs == Deadlines.NEVER
        ? null
        : pending.latest(each -> pending.deadlineOf(each) == endMs);
  }

  private Lifetime open(Lifetime lifetime) {
    return context.legacyPeers() && lifetime.isLegacy()
        ? lifetime
        : lifetime.opened(context.nowMs());
  }

  private Lifetime enrol(Lifetime lifetime, List<ReplicaId> replicas) {
    if (lifetime.hasMembers(replicas)) {
      return lifetime;
    }
    boolean sentWithoutDeadline = false;
    if (context.replicated() && !initial.isEmpty()) {
      Set<ReplicaId> published = initial.replicas();
      for (ReplicaId replica : replicas) {
        sentWithoutDeadline |=
            published.contains(replica) && !initial.deadlines().hasMember(replica);
      }
    }
    return lifetime.withMembers(replicas).keptUntil(sentWithoutDeadline ? Deadlines.NEVER : 0);
  }

  /** Every delta carries the pending lifetimes and the relevant write times, so that no peer has a write without them. */
  private void apply(
      Mutation<? extends Crdt<?>> mutation, @Nullable ReplicaId writer, Deadlines pending) {
    WriteTimes times = state.writeTimes();
    if (writer != null && state.type() != CrdtType.BOUNDED_COUNTER) {
      times = times.with(writer, context.nowMs());
    }
    CausalCrdt<?, ?> mutated = causal(mutation.state());
    CausalCrdt<?, ?> after = causal(mutated.withMetadata(mutated.deadlines().join(pending), times));
    CausalCrdt<?, ?> content = causal(mutation.delta());
    Deadlines lifetimes = pending.withObserved(null);
    WriteTimes relevant = times.hasOnly(writer) ? times : relevantTimes(times, content, writer);
    // The delta of a counter with one writer is often its whole state.
    Crdt<?> change = after.consistsOf(content.store(), content.context(), lifetimes, relevant)
        ? after
        : content.withMetadata(lifetimes, relevant);
    if (writer != null
        && state instanceof AppendLog log
        && log.deadlines().anyPassed(context.nowMs())) {
      change = log.withPredecessor((AppendLog) change, writer);
    }
    if (writer != null && state instanceof Document old && old.isLive() && !visible.isLive()) {
      // Otherwise a renewal, or a clock that is behind, would merge the two documents. The
      // expired lifetimes tell the old document's writers to take fresh ids.
      Document removal = old.removalOfRoots(any -> true);
      removal = removal.withMetadata(
          old.deadlines().withObserved(null), relevantTimes(times, removal, null));
      commit(cast(removal.join((Document) change)), cast(after));
      visible = state.at(context.nowMs());
      return;
    }
    commit(cast(change), cast(after));
  }

  private static WriteTimes relevantTimes(
      WriteTimes times, CausalCrdt<?, ?> delta, @Nullable ReplicaId writer) {
    List<ReplicaId> mentioned = delta.replicaList();
    Collection<ReplicaId> lookup = mentioned.size() > 1 ? new HashSet<>(mentioned) : mentioned;
    return times.filter(replica -> replica.equals(writer) || lookup.contains(replica));
  }

  @SuppressWarnings("ReferenceEquality") // the same instance: nothing has expired
  private void commit(S change, S visibleAfter) {
    boolean isDeltaWhole = deltas == null && delta == state;
    state = (state == visible ? visibleAfter : state.join(change)).asOf(context.nowMs());
    visible =
        (state.deadlines().anyPassed(context.nowMs()) ? visibleAfter : state).at(context.nowMs());
    if (isDeltaWhole) {
      delta = state;
    } else if (hasDelta()) {
      deltas = DeltaSeries.plus(deltas == null ? DeltaSeries.plus(null, delta()) : deltas, change);
      delta = null;
    } else {
      delta = change;
    }
  }

  private static CausalCrdt<?, ?> causal(Crdt<?> crdt) {
    return (CausalCrdt<?, ?>) crdt;
  }

  @SuppressWarnings("unchecked") // all states and deltas of one change have the same type
  private S cast(Crdt<?> crdt) {
    return (S) crdt;
  }
}
