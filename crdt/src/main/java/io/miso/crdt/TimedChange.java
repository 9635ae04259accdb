package io.miso.crdt;

import java.util.ArrayList;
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
   * @param legacyPeers true if a peer runs release 0.2; new lifetimes then follow the rules of that release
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
    return delta == null ? cast(state.type().empty()) : delta;
  }

  /**
   * Returns true if the caller may write or set a deadline under a replica id. Otherwise it needs a fresh id, because the writes of one id expire together.
   */
  public boolean mayWriteAs(ReplicaId replica) {
    if (state.deadlines().isEmpty()) {
      return true;
    }
    Expiration<?, ?> expiration = causal(state).expiration();
    long ownMs = expiration.memberDeadlineOf(replica);
    if (Math.min(ownMs, expiration.deadlineOf(replica)) <= context.nowMs()) {
      return false;
    }
    Lifetime current = currentLifetime();
    if (current == null) {
      return ownMs == Deadlines.NEVER || !visible.isLive();
    }
    long currentMs = visible.deadlines().deadlineOf(current);
    long lastWriteMs = state.writeTimes().get(replica);
    return lastWriteMs < currentMs
        && (expiration.deadlineOf(replica) == currentMs
            || (lastWriteMs == WriteTimes.UNKNOWN && !state.deadlines().hasMember(replica)));
  }

  /** Applies a write. It expires with the rest of the CRDT. The first write after a deletion removes the deadline. */
  public void write(Mutation<? extends Crdt<?>> mutation, ReplicaId writer) {
    if (mutation.delta().isEmpty()) {
      return;
    }
    Lifetime current = currentLifetime();
    Deadlines pending = visible.deadlines();
    if (current != null) {
      pending = replace(pending, enrol(open(current), Set.of(writer)));
    } else if (!pending.isEmpty() && !visible.isLive()) {
      pending = pending.map(each -> each.deadlineMs() == Deadlines.NEVER
          ? each
          : each.withDeadline(writer, Deadlines.NEVER).withMembers(Set.of(writer)));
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
      apply(mutation, null, current == null ? pending : replace(pending, open(current)));
    }
  }

  /** Applies the mutation of {@link Crdt#delete}. Later writes do not inherit the deadline. */
  public void delete(Mutation<? extends Crdt<?>> mutation) {
    Deadlines deleted = visible.deadlines().map(Lifetime::deleted);
    if (!mutation.delta().isEmpty() || !deleted.isEmpty()) {
      apply(mutation, null, deleted);
    }
  }

  /** Returns true if a deadline can be set: the CRDT has content, or is empty but still has a deadline. */
  public boolean exists() {
    return visible.isLive() || visible.deadlines().latest(Lifetime::isOpen) != null;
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
    Set<ReplicaId> newMembers = new HashSet<>(visible.replicas());
    newMembers.add(setter);
    newMembers.removeAll(pending.members());

    List<Lifetime> lifetimes = new ArrayList<>(pending.lifetimes());
    if (lifetimes.isEmpty()) {
      lifetimes.add(Lifetime.create(setter));
    }
    lifetimes.set(0, enrol(lifetimes.get(0), newMembers));
    lifetimes.replaceAll(each -> open(each).withDeadline(setter, deadlineMs));
    Deadlines renewed = Deadlines.of(lifetimes, observed(setter, newMembers, deadlineMs));

    // A late writer that joins the new lifetime must not bring its expired writes along.
    Expiration<?, ?> expiration = causal(state).expiration();
    newMembers.removeIf(replica -> expiration.memberDeadlineOf(replica) > context.nowMs());
    WriteTimes times = state.writeTimes().get(setter) == WriteTimes.UNKNOWN
        ? WriteTimes.NONE.with(setter, context.nowMs())
        : WriteTimes.NONE;
    S change = cast(expiration.observedOf(newMembers).withMetadata(renewed, times));
    commit(change, visible.join(change));
  }

  /** Returns the writes to record with a new deadline: those of every replica that could still write after the deadline without knowing it. */
  private @Nullable Crdt<?> observed(ReplicaId setter, Set<ReplicaId> newMembers, long deadlineMs) {
    Deadlines pending = visible.deadlines();
    if (deadlineMs == Deadlines.NEVER
        || (context.legacyPeers() && pending.latest(each -> !each.isLegacy()) == null)) {
      return null;
    }
    // With a sliding TTL, clock skew makes many renewals slightly earlier than the one before.
    long toleranceMs = Math.max(0, deadlineMs - context.nowMs()) / 100;
    boolean earlier = pending.latest(
            each -> each.isLegacy() || pending.deadlineOf(each) - toleranceMs > deadlineMs)
        != null;
    Set<ReplicaId> replicas = new HashSet<>(visible.replicas());
    replicas.removeIf(replica -> visible.writeTimes().get(replica) < deadlineMs
        && (replica.equals(setter) || !(earlier || newMembers.contains(replica))));
    return replicas.isEmpty() ? null : causal(visible).deletionOf(replicas);
  }

  /** Returns the lifetime that the next write joins, or null if the CRDT has no deadline. */
  private @Nullable Lifetime currentLifetime() {
    Deadlines pending = visible.deadlines();
    if (pending.isEmpty()) {
      return null;
    }
    Lifetime open = pending.latest(Lifetime::isOpen);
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

  private Lifetime enrol(Lifetime lifetime, Set<ReplicaId> replicas) {
    if (lifetime.members().containsAll(replicas)) {
      return lifetime;
    }
    Set<ReplicaId> published = initial.replicas();
    boolean sentWithoutDeadline = context.replicated()
        && replicas.stream()
            .anyMatch(
                replica -> published.contains(replica) && !initial.deadlines().hasMember(replica));
    return lifetime.withMembers(replicas).keptUntil(sentWithoutDeadline ? Deadlines.NEVER : 0);
  }

  private static Deadlines replace(Deadlines pending, Lifetime changed) {
    return pending.map(each -> each.id().equals(changed.id()) ? changed : each);
  }

  /** Every delta carries the pending lifetimes and the relevant write times, so that no peer has a write without them. */
  private void apply(
      Mutation<? extends Crdt<?>> mutation, @Nullable ReplicaId writer, Deadlines pending) {
    WriteTimes times = state.writeTimes();
    if (writer != null && state.type() != CrdtType.BOUNDED_COUNTER) {
      times = times.with(writer, context.nowMs());
    }
    Set<ReplicaId> mentioned = mutation.delta().replicas();
    S change = cast(causal(mutation.delta())
        .withMetadata(
            pending.withObserved(null),
            times.filter(replica -> replica.equals(writer) || mentioned.contains(replica))));
    CausalCrdt<?, ?> after = causal(mutation.state());
    commit(change, cast(after.withMetadata(after.deadlines().join(pending), times)));
  }

  @SuppressWarnings("ReferenceEquality") // the same instance: nothing has expired
  private void commit(S change, S visibleAfter) {
    state = (state == visible ? visibleAfter : state.join(change)).asOf(context.nowMs());
    visible =
        (state.deadlines().anyPassed(context.nowMs()) ? visibleAfter : state).at(context.nowMs());
    delta = delta == null ? change : delta.join(change);
  }

  private static CausalCrdt<?, ?> causal(Crdt<?> crdt) {
    return (CausalCrdt<?, ?>) crdt;
  }

  @SuppressWarnings("unchecked") // all states and deltas of one change have the same type
  private S cast(Crdt<?> crdt) {
    return (S) crdt;
  }
}
