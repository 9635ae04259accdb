package io.miso.crdt;

import io.miso.crdt.Store.Changes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The state and the operations that all types share: a store and a causal context (Almeida, Shoker, Baquero 2018), with deadlines and write times. A type adds
 * its mutators and queries.
 *
 * <p>A dot that is in the context but not live in the store has been removed. The join is that of causal CRDTs in the paper:
 * {@code (s, c) join (s', c') = ((s and s') or (s - c') or (s' - c), c or c')}.
 *
 * <p>A dot names one write: {@code A3} is the third write of replica A. Suppose that a set on A holds
 * "milk" under {@code A3}, and joins a state of B that lacks it. B's context gives the reason:
 *
 * <ul>
 *   <li>If it has only {@code A1..A2}, B has not seen the addition, so "milk" stays.
 *   <li>If it has {@code A1..A3}, B has seen the addition and removed it, so "milk" is removed.
 *   <li>If A has meanwhile added "milk" again under {@code A4}, that dot is not in B's context and
 *       stays. A removal thus affects only the writes that it has seen.
 * </ul>
 *
 * @param <S> the type itself
 * @param <T> what it stores
 */
abstract sealed class CausalCrdt<S extends CausalCrdt<S, T>, T extends Store<T>> implements Crdt<S>
    permits WritesCrdt, GCounter, PNCounter, BoundedCounter, ORMap, CellCrdt, Document {

  private final T store; // invariant: all its dots are in the context
  private final CausalContext context;
  private final Deadlines deadlines;
  private final WriteTimes times; // not part of equality

  CausalCrdt(T store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    this.store = store;
    this.context = context;
    this.deadlines = deadlines;
    this.times = times;
  }

  abstract S self();

  /** Returns a new instance of this type. */
  abstract S create(T store, CausalContext context, Deadlines deadlines, WriteTimes times);

  /** Returns a new instance of this type without deadlines and write times. */
  final S create(T store, CausalContext context) {
    return create(store, context, Deadlines.NONE, WriteTimes.NONE);
  }

  /**
   * Like {@link #create(Store, CausalContext)}, for decoded parts.
   *
   * @throws IllegalArgumentException if a live dot is not in the context
   */
  final S validated(T store, CausalContext context) {
    store.dots().forEach(live -> context.requireLive(live.dot()));
    return create(store, context);
  }

  /** Replaces the content, and keeps the deadlines and write times. */
  final S withContent(T store, CausalContext context) {
    return create(store, context, deadlines, times);
  }

  /** Returns true if this consists of exactly these instances. */
  @SuppressWarnings("ReferenceEquality") // comparing contents would cost as much as the state
  final boolean consistsOf(
      Store<?> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return store == this.store
        && context == this.context
        && deadlines == this.deadlines
        && times == this.times;
  }

  /**
   * Returns true if a reader can distinguish this store from the empty one. It cannot if the store
   * has only markers that override writes still in flight; a map then does not list its key.
   */
  boolean shows(T store) {
    return store.isLive();
  }

  /** Returns true if a reader must not see a part of this state or delta without the rest. */
  boolean travelsWhole() {
    return false;
  }

  final T store() {
    return store;
  }

  /** Returns the delta of a part of the store that one replica wrote and that needs no context. */
  final S deltaOf(ReplicaId writer, T part) {
    if (part.breadth() == 0) {
      return emptyState();
    }
    WriteTimes written =
        times.hasOnly(writer) ? times : WriteTimes.NONE.with(writer, times.get(writer));
    return consistsOf(part, CausalContext.empty(), Deadlines.NONE, written)
        ? self()
        : create(part, CausalContext.empty(), Deadlines.NONE, written);
  }

  /** Returns the mutation with this delta. */
  final Mutation<S> mutation(T store, CausalContext context) {
    S delta = create(store, context);
    return new Mutation<>(self().join(delta), delta);
  }

  @Override
  public final CausalContext context() {
    return context;
  }

  /** Returns the mutation by a delta of the same type. */
  final Mutation<S> mutationBy(Crdt<?> delta) {
    return Mutation.of(self(), cast(delta));
  }

  @SuppressWarnings("unchecked") // the caller knows that the type is the same
  final S cast(Crdt<?> sameType) {
    return (S) sameType;
  }

  final S emptyState() {
    return cast(type().empty());
  }

  @Override
  public final boolean expires() {
    return !deadlines().isEmpty() || store().hasExpiringFields();
  }

  @Override
  public final Deadlines deadlines() {
    return deadlines;
  }

  @Override
  public final WriteTimes writeTimes() {
    return times;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the same instances: nothing changes
  public final S withMetadata(Deadlines deadlines, WriteTimes times) {
    return deadlines == deadlines() && times == writeTimes()
        ? self()
        : create(store, context, deadlines, times);
  }

  final S withDeadlines(Deadlines deadlines) {
    return withMetadata(deadlines, writeTimes());
  }

  Expiration<S, T> expiration() {
    return new Expiration<>(self());
  }

  /** See {@link Store#stamped}. */
  final S stamped(ReplicaId writer, long timeMs) {
    return timeMs == WriteTimes.UNKNOWN ? self() : withStore(store().stamped(writer, timeMs));
  }

  @Override
  public final S at(long timeMs) {
    S current = asOf(timeMs);
    return deadlines.anyPassed(timeMs)
        ? current.expiration().visibleAt(timeMs).asOf(timeMs)
        : current;
  }

  @Override
  public final S asOf(long timeMs) {
    return withStore(store().at(timeMs));
  }

  /** Forgets some replicas, as if they had never written. */
  final S without(Set<ReplicaId> replicas) {
    if (replicas.isEmpty()) {
      return self();
    }
    CausalContext rest = context.without(replicas);
    return create(
        store.without(replicas, rest),
        rest,
        deadlines,
        times.filter(replica -> !replicas.contains(replica)));
  }

  /** Returns only the content of some replicas, without deadlines and write times. */
  final S only(Set<ReplicaId> replicas) {
    if (replicas.isEmpty()) {
      return emptyState();
    }
    Set<ReplicaId> others = replicas();
    others.removeAll(replicas);
    return without(others).withMetadata(Deadlines.NONE, WriteTimes.NONE);
  }

  /** Returns the delta that deletes the writes of some replicas. */
  S deletionOf(Set<ReplicaId> replicas) {
    return deletion().only(replicas);
  }

  /** Returns the delta that deletes all content. It has the whole context, so its size depends only on the number of replicas. */
  private S deletion() {
    return create(store.deleted(), context, Deadlines.NONE, times);
  }

  @SuppressWarnings("ReferenceEquality") // the same store: nothing changed
  private S withStore(T store) {
    return store == store() ? self() : withContent(store, context);
  }

  @Override
  public final long nextMs(long timeMs) {
    return Math.min(deadlines().firstAfter(timeMs), store().nextMsAfter(timeMs));
  }

  @Override
  public final long endMs() {
    return deadlines().areEndless() ? Deadlines.NEVER : expiration().endMs();
  }

  @Override
  public final boolean isEmptyWithDeadline() {
    return !isLive() && (endMs() != Deadlines.NEVER || store().hasEmptiedFields());
  }

  @Override
  public final Set<ReplicaId> writers() {
    Set<ReplicaId> writers = store().liveWriters();
    if (store().hasExpiringFields()) {
      store().addFieldWriters(context().replicas(), writers);
    }
    return writers;
  }

  @Override
  public final long purgeDueMs(boolean inSync) {
    long dueMs =
        Math.min(store().purgeDueMs(), inSync ? store().syncedPurgeDueMs() : Deadlines.NEVER);
    if (deadlines().isEmpty()) {
      return dueMs;
    }
    long observedMs =
        deadlines().observed().map(writes -> writes.purgeDueMs(inSync)).orElse(Deadlines.NEVER);
    return Math.min(Math.min(dueMs, observedMs), purge().dueMs(inSync));
  }

  @Override
  public final S purged(long nowMs, boolean inSync) {
    return purged(new Purge.Scope(nowMs - Deadlines.RETENTION_MS, nowMs, inSync));
  }

  @Override
  public final S cleared(long timeMs) {
    return purged(new Purge.Scope(timeMs, timeMs, true));
  }

  private S purged(Purge.Scope scope) {
    // The fields come second: the lifetimes that expired with the map must not affect them.
    CausalCrdt<S, T> rest =
        deadlines().anyPassed(scope.nowMs()) ? purge().apply(self(), scope, false) : this;
    Crdt<?> observed = rest.deadlines().observed().orElse(null);
    if (observed != null && observed.expires()) {
      CausalCrdt<S, T> fields = cast(observed);
      rest = rest.withDeadlines(rest.deadlines().withObserved(fields.purged(scope)));
    }
    return rest.withStore(rest.store().purged(scope));
  }

  final Purge<S, T> purge() {
    return new Purge<>(self(), Set.of(), Set.of());
  }

  @Override
  @Deprecated
  public final Expiries expiries() {
    return new Expiries(deadlines());
  }

  @Override
  @Deprecated
  public final S expiring(Expiries expiries) {
    return emptyState().withDeadlines(expiries.deadlines);
  }

  @Override
  @Deprecated
  public final long fieldsClearAtMs() {
    long dueMs = Math.min(store().purgeDueMs(), store().syncedPurgeDueMs());
    return dueMs == Deadlines.NEVER ? dueMs : dueMs - Deadlines.RETENTION_MS;
  }

  @Override
  public Set<ReplicaId> replicas() {
    Set<ReplicaId> replicas = new HashSet<>(context().replicas());
    replicas.addAll(store.countingReplicas());
    return replicas;
  }

  /** Returns the same set as {@link #replicas} at less cost, unmodifiable and in no particular order. */
  List<ReplicaId> replicaList() {
    List<ReplicaId> counting = store.countingReplicas();
    if (counting.isEmpty()) {
      return context.replicas();
    }
    return context.isEmpty() ? counting : List.copyOf(replicas());
  }

  /** Costs as much as the smaller side, times a logarithm of the larger one. */
  @Override
  public final S join(S other) {
    CausalCrdt<S, T> that = other;
    return breadth() >= that.breadth() ? absorb(that) : that.absorb(this);
  }

  private long breadth() {
    return (long) store.breadth() + context.rangeCount();
  }

  private S absorb(CausalCrdt<S, T> small) {
    T joined = small.hasOnlyMetadata()
        ? store
        : store.join(context, small.store, small.context, Changes.IGNORED);
    CausalContext seen = context.join(small.context);
    Deadlines both = deadlines.join(small.deadlines);
    WriteTimes last = times.join(small.times);
    if (consistsOf(joined, seen, both, last)) {
      return self();
    }
    return small.consistsOf(joined, seen, both, last)
        ? small.self()
        : create(joined, seen, both, last);
  }

  @Override
  public Mutation<S> delete() {
    return mutationBy(deletion());
  }

  @Override
  public final boolean isLive() {
    return store().isLive();
  }

  @Override
  public final boolean isEmpty() {
    return hasOnlyMetadata() && deadlines.isEmpty();
  }

  private boolean hasOnlyMetadata() {
    return store.breadth() == 0 && context.isEmpty();
  }

  @Override
  public final boolean exceeds(S other, ReplicaId replica) {
    return context.exceeds(other.context(), replica) || store().exceeds(other.store(), replica);
  }

  @Override
  public final long digestOf(ReplicaId replica) {
    return context.digestOf(replica) + store().digestOf(replica);
  }

  @Override
  public final long digest() {
    return Hash.of(type().number(), store.digest() + context.digest() + deadlines.digest());
  }

  @Override
  public final Summary summary(int perRange) {
    List<Summary.LiveRange> live = new ArrayList<>();
    store().dots().cut(perRange, (range, sum) -> live.add(new Summary.LiveRange(range, sum)));
    Summary.Counters counters = new Summary.Counters();
    store().summarizeCounters(perRange, counters);
    return new Summary(type(), digest(), context(), live, counters);
  }

  @Override
  public final S difference(Summary peer) {
    if (peer.type() != type()) {
      throw new IllegalArgumentException("cannot compute the difference between "
          + type().label() + " and " + peer.type().label());
    }
    if (peer.digest() == digest()) {
      return create(emptyStore(), CausalContext.empty());
    }
    CausalContext news = context().minus(peer.context());
    T lacking = store
        .within(news)
        .join(
            CausalContext.empty(),
            store().countersBeyond(peer),
            CausalContext.empty(),
            Changes.IGNORED);
    List<DotRange> removed = new ArrayList<>();
    removedSince(peer).forEachRemaining(removed::add);
    return withContent(lacking, news.join(CausalContext.ofRanges(removed)));
  }

  /** Returns the dots that were removed here but may still be live on the peer. */
  final Iterator<DotRange> removedSince(Summary peer) {
    CausalContext known = context().intersect(peer.context());
    return new Concatenation<>(peer.live().iterator(), theirs -> {
      List<DotRange> runs = CausalContext.of(theirs.range()).intersect(known).ranges();
      List<DotRange> removed = new ArrayList<>();
      if (runs.stream().mapToLong(store().dots()::sum).sum() != theirs.digest()) {
        runs.forEach(run -> addRemoved(run, removed));
      }
      return removed.iterator();
    });
  }

  /** Adds the ranges of a run that have no live dots. */
  final void addRemoved(DotRange run, List<DotRange> removed) {
    long first = run.first();
    for (var live = store().dots().within(run); live.hasNext(); ) {
      long sequence = live.next().dot().sequence();
      if (first < sequence) {
        removed.add(new DotRange(run.replica(), first, sequence - 1));
      }
      if (sequence == run.last()) {
        return;
      }
      first = sequence + 1;
    }
    removed.add(new DotRange(run.replica(), first, run.last()));
  }

  @Override
  public final Iterator<S> chunks(long weight) {
    if (travelsWhole() && weight > 0 && !isEmpty()) {
      return List.of(self()).iterator();
    }
    return new Chunks<>(this, context.ranges().iterator(), store, weight);
  }

  @Override
  public final List<S> writesAndRemovals(CausalContext known) {
    if (travelsWhole()) {
      return List.of(self(), emptyState());
    }
    List<DotRange> runs = new ArrayList<>();
    context().intersect(known).ranges().forEach(run -> addRemoved(run, runs));
    CausalContext removed = CausalContext.ofRanges(runs);
    return List.of(
        withContent(store, context.minus(removed)),
        removed.isEmpty()
            ? create(emptyStore(), removed)
            : create(emptyStore(), removed, deadlines.withObserved(null), times));
  }

  @SuppressWarnings("unchecked") // the type has one kind of store
  final T emptyStore() {
    return (T) type().emptyStore();
  }

  @Override
  public final long weight() {
    return store.weight() + context.weight() + deadlines.weight();
  }

  @Override
  public final int entryCount() {
    return store.breadth();
  }

  @Override
  public final boolean equals(Object other) {
    return this == other
        || (other instanceof CausalCrdt<?, ?> that
            && type() == that.type()
            && context.equals(that.context)
            && deadlines.equals(that.deadlines)
            && store.equals(that.store));
  }

  @Override
  public final int hashCode() {
    return 31 * type().number() + Objects.hash(store, context, deadlines);
  }

  @Override
  public final String toString() {
    String expiring =
        deadlines().isEmpty() ? "" : ", expiring " + deadlines() + " written " + writeTimes();
    return type().label() + "(" + store + ", heard of " + context + expiring + ")";
  }
}
