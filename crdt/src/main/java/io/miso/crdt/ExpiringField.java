package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The store of a map field that has or had its own deadline. Immutable.
 *
 * <p>The <em>own</em> part is a complete CRDT with its own causal context, replica ids and deadlines, so it can be purged without affecting the map. The
 * <em>shared</em> part has the writes that were made without knowledge of a deadline, and belongs to the map's causal context. The field's value is the join of
 * the two, and expires like any other CRDT.
 *
 * <p>An instance caches the value that is visible at one point in time. That time is not part of the state.
 */
final class ExpiringField extends Store<ExpiringField> {

  /** Distinguishes the digest of the own part from that of shared counters. */
  private static final int OWN_DIGEST = 6;

  private final Store<?> shared;
  private final CausalCrdt<?, ?> own;
  private final CausalCrdt<?, ?> combined;
  private final CausalCrdt<?, ?> visible;
  private final long timeMs;
  private final long purgeDueMs;

  private ExpiringField(
      Store<?> shared, CausalCrdt<?, ?> own, CausalCrdt<?, ?> combined, long timeMs) {
    this.shared = shared;
    this.own = own;
    this.combined = combined;
    this.visible = combined.at(timeMs);
    this.timeMs = timeMs;
    this.purgeDueMs = own.deadlines().isEmpty()
        ? Deadlines.NEVER
        : purge(combined, mapReplicas(), shared.liveWriters()).dueMs(false);
  }

  /** Creates the store with nothing expired; see {@link #at}. */
  ExpiringField(Store<?> shared, CausalCrdt<?, ?> own) {
    this(shared, own, combine(shared, own), Long.MIN_VALUE);
  }

  /** Returns a field's store in this form, even if it has no own part. */
  static ExpiringField of(CrdtType type, Store<?> store) {
    return store instanceof ExpiringField field
        ? field
        : new ExpiringField(store, (CausalCrdt<?, ?>) type.empty());
  }

  /** Returns the canonical form of a field's store, which is the shared part alone if there is no own part. */
  static Store<?> normalize(Store<?> store) {
    return store instanceof ExpiringField field && field.own.isEmpty() ? field.shared : store;
  }

  static Store<?> sharedPart(Store<?> store) {
    return store instanceof ExpiringField field ? field.shared : store;
  }

  static @Nullable CausalCrdt<?, ?> ownPart(Store<?> store) {
    return store instanceof ExpiringField field ? field.own : null;
  }

  @SuppressWarnings("unchecked") // both parts have the field's type
  private static <S extends CausalCrdt<S, T>, T extends Store<T>> S combine(
      Store<?> shared, CausalCrdt<S, T> own) {
    if (shared.breadth() == 0) {
      return own.self();
    }
    CausalContext context = CausalContext.of(shared.dots().toList());
    return own.join(own.create((T) shared, context, Deadlines.NONE, shared.lastWrites()));
  }

  /** Returns the value with all writes, including expired ones. */
  CausalCrdt<?, ?> combined() {
    return combined;
  }

  /** Returns the value without expired writes. */
  CausalCrdt<?, ?> visible() {
    return visible;
  }

  /** Returns the map's replicas that the combined value mentions. They include those whose last shared write was just removed. */
  Set<ReplicaId> mapReplicas() {
    Set<ReplicaId> replicas = new HashSet<>(combined.replicas());
    replicas.removeAll(own.replicas());
    return replicas;
  }

  @Override
  ExpiringField at(long atMs) {
    return new ExpiringField(shared, own, combine(shared, own), atMs);
  }

  /** Considers each lifetime's own deadline, because a later one that extends it disappears if it belongs to an expired use of the map. */
  @Override
  long nextMs() {
    long nextMs = Deadlines.NEVER;
    for (Lifetime each : own.deadlines().lifetimes()) {
      long deadlineMs = each.deadlineMs();
      nextMs = deadlineMs > timeMs ? Math.min(nextMs, deadlineMs) : nextMs;
    }
    return nextMs;
  }

  @Override
  long purgeDueMs() {
    return purgeDueMs;
  }

  @Override
  long syncedPurgeDueMs() {
    return Purge.afterRetention(own.deadlines().firstAfter(Long.MIN_VALUE));
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> Purge<S, T> purge(
      CausalCrdt<S, T> combined, Set<ReplicaId> excluded, Set<ReplicaId> pinned) {
    return new Purge<>(combined.self(), excluded, pinned);
  }

  /**
   * Purges expired writes. The map's context cannot forget shared writes, so they have to be deleted, which a renewal cannot undo. They are therefore kept,
   * together with tombstones, until the peers are in sync.
   */
  ExpiringField purged(Purge.Scope scope, Changes changes) {
    return purged(own, scope, changes);
  }

  private <S extends CausalCrdt<S, T>, T extends Store<T>> ExpiringField purged(
      CausalCrdt<S, T> ownPart, Purge.Scope scope, Changes changes) {
    S value = combine(shared, ownPart);
    Store<?> rest = shared;
    Set<ReplicaId> pinned = shared.liveWriters();
    if (scope.inSync()) {
      Expiration<S, T> expiration = value.expiration();
      Set<ReplicaId> expired = new HashSet<>(expiration.expiredAt(scope.cutoffMs()));
      Set<ReplicaId> late = new HashSet<>(expiration.partlyExpiredAt(scope.cutoffMs()));
      expired.retainAll(pinned);
      late.retainAll(pinned);
      S deletion =
          value.deletionOf(expired).join(expiration.expiredPartsOf(late, scope.cutoffMs()));
      rest =
          joinShared(shared, CausalContext.empty(), deletion.store(), deletion.context(), changes);
      pinned.removeAll(expired);
      pinned.removeAll(late);
    }
    S left = new Purge<>(value, mapReplicas(), pinned).apply(ownPart.self(), scope, scope.inSync());
    return new ExpiringField(rest, left, combine(rest, left), timeMs);
  }

  @Override
  ExpiringField join(
      CausalContext mine, ExpiringField theirs, CausalContext theirContext, Changes changes) {
    return join(mine, theirs, theirContext, changes, timeMs);
  }

  /** Joins another store, and computes the visible value for the given time. The changes must be empty. */
  @SuppressWarnings("ReferenceEquality") // the same instance: nothing changed
  ExpiringField join(
      CausalContext mine,
      ExpiringField theirs,
      CausalContext theirContext,
      Changes changes,
      long atMs) {
    Store<?> joinedShared = joinShared(shared, mine, theirs.shared, theirContext, changes);
    CausalCrdt<?, ?> joinedOwn = (CausalCrdt<?, ?>) Crdt.join(own, theirs.own);
    if (joinedShared == shared && joinedOwn.equals(own)) {
      return this;
    }
    // A large field must not be rebuilt for every write or removal.
    boolean incremental = joinedShared == shared
        || (!joinedShared.hasCounters() && changes.added().isEmpty() && visible == combined);
    CausalCrdt<?, ?> updated = incremental && joinedShared.breadth() > 0
        ? withoutDots((CausalCrdt<?, ?>) Crdt.join(combined, theirs.own), changes.removed())
        : combine(joinedShared, joinedOwn);
    return new ExpiringField(joinedShared, joinedOwn, updated, atMs);
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> S withoutDots(
      CausalCrdt<S, T> value, List<Dot> removed) {
    return value.mutation(value.emptyStore(), CausalContext.of(removed)).state();
  }

  @SuppressWarnings("unchecked") // both stores have the field's type
  private static <T extends Store<T>> Store<?> joinShared(
      Store<?> ours,
      CausalContext mine,
      Store<?> theirs,
      CausalContext theirContext,
      Changes changes) {
    return ((T) ours).join(mine, (T) theirs, theirContext, changes);
  }

  /** Deletes the visible writes of the own part. Expired ones stay, because a renewal can restore them. */
  @Override
  ExpiringField deleted() {
    TimedChange<?> change = TimedChange.of(combined, visible, TimedChange.Context.at(timeMs));
    change.delete(visible.delete());
    return new ExpiringField(
        shared.deleted(), ((CausalCrdt<?, ?>) change.delta()).without(mapReplicas()));
  }

  @Override
  ExpiringField within(CausalContext part) {
    return of(own.type(), shared.within(part));
  }

  ExpiringField withShared(Store<?> store) {
    return new ExpiringField(store, own);
  }

  /** Forgets replicas of the map. A lifetime goes with its last member, so that it does not apply to the next use of the map. */
  @Override
  ExpiringField without(Set<ReplicaId> replicas, CausalContext rest) {
    Set<ReplicaId> involved = new HashSet<>(own.replicas());
    involved.addAll(own.deadlines().members());
    Set<ReplicaId> gone = involved.stream()
        .filter(writer -> replicas.stream()
            .anyMatch(replica -> replica.equals(writer) || replica.ownsFieldId(writer)))
        .collect(Collectors.toSet());
    CausalCrdt<?, ?> left = own.without(gone);
    return new ExpiringField(
        shared.without(replicas, rest), left.withDeadlines(left.deadlines().without(gone)));
  }

  @Override
  List<ReplicaId> countingReplicas() {
    return shared.countingReplicas();
  }

  @Override
  void addCounted(Set<ReplicaId> replicas) {
    shared.addCounted(replicas);
  }

  /** The own part has no dots of the map, so it is compared and sent like a counter. */
  @Override
  boolean hasCounters() {
    return true;
  }

  @Override
  ExpiringField countersBeyond(Summary peer) {
    return this;
  }

  @Override
  List<ExpiringField> counterParts(long weight) {
    List<ExpiringField> parts = new ArrayList<>();
    if (shared.hasCounters()) {
      shared.counterParts(weight).forEach(part -> parts.add(of(own.type(), (Store<?>) part)));
    }
    own.chunks(weight)
        .forEachRemaining(chunk -> parts.add(new ExpiringField(own.emptyStore(), chunk)));
    return parts;
  }

  @Override
  long weightOf(Dots.Entry entry) {
    return shared.weightOf(entry);
  }

  @Override
  boolean isLive() {
    return visible.isLive();
  }

  @Override
  DotMap<?> dots() {
    return shared.dots();
  }

  @Override
  long countersDigest() {
    return shared.countersDigest() + (own.isEmpty() ? 0 : Hash.of(OWN_DIGEST, own.digest()));
  }

  /** Ids that the other side has purged do not count: the map's context already shows whether it has seen their creation. */
  @Override
  boolean exceeds(ExpiringField other, ReplicaId replica) {
    Set<ReplicaId> known = other.own.replicas();
    for (ReplicaId writer : own.replicas()) {
      if (replica.ownsFieldId(writer)
          && known.contains(writer)
          && Crdt.exceeds(own, other.own, writer)) {
        return true;
      }
    }
    return Store.fieldExceeds(shared, other.shared, replica);
  }

  @Override
  long digestOf(ReplicaId replica) {
    long sum = shared.digestOf(replica);
    for (ReplicaId writer : own.replicas()) {
      sum += replica.ownsFieldId(writer) ? Hash.of(Hash.of(writer), own.digestOf(writer)) : 0;
    }
    return sum;
  }

  @Override
  long weight() {
    return shared.weight() + own.weight();
  }

  @Override
  int breadth() {
    return shared.breadth() + (own.isEmpty() ? 0 : 1 + own.store().breadth());
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof ExpiringField that
            && shared.equals(that.shared)
            && own.equals(that.own));
  }

  @Override
  public int hashCode() {
    return 31 * shared.hashCode() + own.hashCode();
  }

  @Override
  public String toString() {
    return shared + " and own " + own;
  }
}
