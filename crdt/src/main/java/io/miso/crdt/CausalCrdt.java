package io.miso.crdt;

import io.miso.crdt.Store.Changes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * What all types have in common: a store and a causal context (Almeida, Shoker, Baquero 2018), joined, deleted, compared and cut by the
 * kernel. A type adds its mutators, which make deltas, and its queries.
 *
 * @param <S> the type itself
 * @param <T> what it stores
 */
abstract sealed class CausalCrdt<S extends CausalCrdt<S, T>, T extends Store<T>> implements Crdt<S>
    permits WritesCrdt, GCounter, PNCounter, BoundedCounter, ORMap {

  final Causal<T> causal;

  CausalCrdt(Causal<T> causal) {
    this.causal = causal;
  }

  abstract S self();

  abstract S with(Causal<T> changed);

  /**
   * Whether a reader can tell a store of this type from the empty one. Not so where all that it holds is there to win over writes that are still on their
   * way: then a map does not list its key.
   */
  boolean shows(T store) {
    return store.isLive();
  }

  final T store() {
    return causal.store();
  }

  /** The mutation with this delta. */
  final Mutation<S> mutation(T store, CausalContext context) {
    S delta = with(new Causal<>(store, context));
    return new Mutation<>(self().join(delta), delta);
  }

  @Override
  public final CausalContext context() {
    return causal.context();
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
    return causal.deadlines();
  }

  @Override
  public final WriteTimes writeTimes() {
    return causal.times();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the same instances: nothing changes
  public final S withMetadata(Deadlines deadlines, WriteTimes times) {
    return deadlines == deadlines() && times == writeTimes()
        ? self()
        : with(new Causal<>(store(), context(), deadlines, times));
  }

  final S withDeadlines(Deadlines deadlines) {
    return withMetadata(deadlines, writeTimes());
  }

  final Expiration<S, T> expiration() {
    return new Expiration<>(self());
  }

  /** See {@link Store#stamped}. */
  final S stamped(ReplicaId writer, long timeMs) {
    return timeMs == WriteTimes.UNKNOWN ? self() : withStore(store().stamped(writer, timeMs));
  }

  @Override
  public final S at(long timeMs) {
    S current = asOf(timeMs);
    return deadlines().isEmpty() ? current : current.expiration().visibleAt(timeMs);
  }

  @Override
  public final S asOf(long timeMs) {
    return withStore(store().at(timeMs));
  }

  /** Forgets some replicas, as if they had never written. */
  final S without(Set<ReplicaId> replicas) {
    return replicas.isEmpty() ? self() : with(causal.without(replicas));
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
  final S deletionOf(Set<ReplicaId> replicas) {
    return with(causal.deleted()).only(replicas);
  }

  @SuppressWarnings("ReferenceEquality") // the same store: nothing changed
  private S withStore(T store) {
    return store == store() ? self() : with(causal.with(store, context()));
  }

  @Override
  public final long nextMs(long timeMs) {
    return Math.min(deadlines().firstAfter(timeMs), store().nextMs());
  }

  @Override
  public final long endMs() {
    return deadlines().isEmpty() ? Deadlines.NEVER : expiration().endMs();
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
    return Math.min(Math.min(dueMs, observedMs), purge().dueMs());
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
    store().addCounting(replicas);
    return replicas;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the very same kernel: nothing changed
  public final S join(S other) {
    Causal<T> joined = causal.join(other.causal);
    return joined == causal ? self() : joined == other.causal ? other : with(joined);
  }

  @Override
  public final Mutation<S> delete() {
    return mutationBy(with(causal.deleted()));
  }

  @Override
  public final boolean isLive() {
    return store().isLive();
  }

  @Override
  public final boolean isEmpty() {
    return causal.isEmpty();
  }

  @Override
  public final boolean exceeds(S other, ReplicaId replica) {
    return causal.context().exceeds(other.context(), replica)
        || store().exceeds(other.store(), replica);
  }

  @Override
  public final long digestOf(ReplicaId replica) {
    return causal.context().digestOf(replica) + store().digestOf(replica);
  }

  @Override
  public final long digest() {
    return Hash.of(type().number(), causal.digest());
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
      return with(new Causal<>(emptyStore(), CausalContext.empty()));
    }
    CausalContext news = context().minus(peer.context());
    T store = store()
        .within(news)
        .join(
            CausalContext.empty(),
            store().countersBeyond(peer),
            CausalContext.empty(),
            new Changes());
    return with(causal.with(store, news.join(removedSince(peer))));
  }

  /** The dots that the peer may have live and that were removed here. */
  private CausalContext removedSince(Summary peer) {
    CausalContext known = context().intersect(peer.context());
    List<DotRange> removed = new ArrayList<>();
    for (Summary.LiveRange theirs : peer.live()) {
      List<DotRange> runs = CausalContext.of(theirs.range()).intersect(known).ranges();
      long sum = 0;
      for (DotRange run : runs) {
        sum += store().dots().sum(run);
      }
      if (sum != theirs.digest()) {
        runs.forEach(run -> addRemoved(run, removed));
      }
    }
    return CausalContext.ofRanges(removed);
  }

  /** Adds what is not live within a run of dots. */
  private void addRemoved(DotRange run, List<DotRange> removed) {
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
    return new Chunks<>(this, weight);
  }

  @Override
  public final List<S> writesAndRemovals(CausalContext known) {
    List<DotRange> runs = new ArrayList<>();
    context().intersect(known).ranges().forEach(run -> addRemoved(run, runs));
    CausalContext removed = CausalContext.ofRanges(runs);
    return List.of(
        with(causal.with(store(), context().minus(removed))),
        with(
            removed.isEmpty()
                ? new Causal<>(emptyStore(), removed)
                : new Causal<>(
                    emptyStore(), removed, deadlines().withObserved(null), writeTimes())));
  }

  @SuppressWarnings("unchecked") // the type has one kind of store
  final T emptyStore() {
    return (T) type().emptyStore();
  }

  @Override
  public final long weight() {
    return causal.weight();
  }

  @Override
  public final boolean equals(Object other) {
    return this == other
        || (other instanceof CausalCrdt<?, ?> that
            && type() == that.type()
            && causal.equals(that.causal));
  }

  @Override
  public final int hashCode() {
    return 31 * type().number() + causal.hashCode();
  }

  @Override
  public final String toString() {
    String expiring =
        deadlines().isEmpty() ? "" : ", expiring " + deadlines() + " written " + writeTimes();
    return type().label() + "(" + causal.store() + ", heard of " + causal.context() + expiring
        + ")";
  }

  /**
   * The kernel: a store and the context of every dot ever heard of. What is in the context and not live in the store has been removed;
   * nothing else is kept of it.
   *
   * <p>Join after Almeida, Shoker, Baquero 2018, on causal CRDTs: {@code (s, c) join (s', c') = ((s and s') or (s - c') or (s' - c), c or c')}.
   *
   * @param store what is live; all of its dots are in {@code context}
   * @param context the dots heard of
   * @param deadlines when the writes expire
   * @param times when each replica last wrote; not part of equality
   */
  record Causal<T extends Store<T>>(
      T store, CausalContext context, Deadlines deadlines, WriteTimes times) {

    Causal(T store, CausalContext context) {
      this(store, context, Deadlines.NONE, WriteTimes.NONE);
    }

    /** Replaces the content, and keeps the deadlines and write times. */
    Causal<T> with(T otherStore, CausalContext otherContext) {
      return new Causal<>(otherStore, otherContext, deadlines, times);
    }

    Causal<T> without(Set<ReplicaId> replicas) {
      CausalContext rest = context.without(replicas);
      return new Causal<>(
          store.without(replicas, rest),
          rest,
          deadlines,
          times.filter(replica -> !replicas.contains(replica)));
    }

    /**
     * Puts parts together that somebody else made.
     *
     * @throws IllegalArgumentException if a live dot is not in the context
     */
    static <T extends Store<T>> Causal<T> of(T store, CausalContext context) {
      for (Dots.Entry live : store.dots()) {
        if (!context.contains(live.dot())) {
          throw new IllegalArgumentException(
              "live dot " + live.dot() + " is not in the causal context");
        }
      }
      return new Causal<>(store, context);
    }

    /** The delta of a deletion, which is also the state after it. Taking the whole context keeps it as small as the number of replicas. */
    Causal<T> deleted() {
      return new Causal<>(store.deleted(), context, Deadlines.NONE, times);
    }

    /** Costs what the smaller side costs, with a logarithm of the larger one. Gives back the larger side itself when nothing changes. */
    Causal<T> join(Causal<T> other) {
      return breadth() >= other.breadth() ? absorb(other) : other.absorb(this);
    }

    private long breadth() {
      return (long) store.breadth() + context.rangeCount();
    }

    @SuppressWarnings("ReferenceEquality") // the very same parts: nothing changed
    private Causal<T> absorb(Causal<T> small) {
      T joined = store.join(context, small.store, small.context, new Changes());
      CausalContext heard = context.join(small.context);
      Deadlines both = deadlines.join(small.deadlines);
      WriteTimes last = times.join(small.times);
      if (joined == store && heard == context && both == deadlines && last == times) {
        return this;
      }
      return joined == small.store
              && heard == small.context
              && both == small.deadlines
              && last == small.times
          ? small
          : new Causal<>(joined, heard, both, last);
    }

    boolean isEmpty() {
      return store.breadth() == 0 && context.isEmpty() && deadlines.isEmpty();
    }

    long digest() {
      return store.digest() + context.digest() + deadlines.digest();
    }

    long weight() {
      return store.weight() + context.weight() + deadlines.weight();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Causal<?> that
          && store.equals(that.store)
          && context.equals(that.context)
          && deadlines.equals(that.deadlines);
    }

    @Override
    public int hashCode() {
      return Objects.hash(store, context, deadlines);
    }
  }
}
