package io.miso.crdt;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a field of a map holds of which some has an end; immutable. That stands apart from what shares the context of the map: it is a CRDT of its own, with its own
 * context and its own {@link Expiries}, so that it can go without being taken for removed (docs/adr/0032-expiry.md). Beside it may be what somebody wrote who did not know of the end, or
 * who wrote after it.
 *
 * <p>What a reader sees of it at some time is kept with it, and is no part of the state.
 */
final class Apart extends Store<Apart> {

  /** Tells the digest of what has an end from that of counters beside it. */
  private static final int OWN = 6;

  private final Store<?> common;
  private final CausalCrdt<?, ?> own;
  private final EndedField<?, ?> ended;
  private final Store<?> shown;
  private final long nextMs;
  private final long clearsAtMs;

  private Apart(Store<?> common, CausalCrdt<?, ?> own, long timeMs) {
    this.common = common;
    this.own = own;
    this.ended = EndedField.of(common, own, timeMs);
    this.shown = ended.shown();
    this.nextMs = own.expiries().nextAfter(timeMs);
    this.clearsAtMs = own.expiries().clearsAt(own.replicas());
  }

  /** The store of a field, with what a reader sees of it at a time. That of the type itself where nothing is apart. */
  static Store<?> of(Store<?> common, CausalCrdt<?, ?> own, long timeMs) {
    return own.isEmpty() ? common : new Apart(common, own, timeMs);
  }

  /** The very same store, or that of the type itself where nothing is apart: equal states have equal stores. */
  static Store<?> plain(Store<?> store) {
    return store instanceof Apart apart && apart.own.isEmpty() ? apart.common : store;
  }

  /** What shares the context of the map. */
  static Store<?> common(Store<?> store) {
    return store instanceof Apart apart ? apart.common : store;
  }

  /** What has an end, or had one; null where nothing has. */
  static @Nullable CausalCrdt<?, ?> own(Store<?> store) {
    return store instanceof Apart apart ? apart.own : null;
  }

  /** What a reader sees. */
  static Store<?> shown(Store<?> store) {
    return store instanceof Apart apart ? apart.shown : store;
  }

  /** When a reader sees less of it, or {@link Expiries#NEVER}. */
  static long nextMs(Store<?> store) {
    return store instanceof Apart apart ? apart.nextMs : Expiries.NEVER;
  }

  /** From when on {@link #cleared} leaves less; {@link Expiries#NEVER} where it does not. */
  static long clearsAtMs(Store<?> store) {
    return store instanceof Apart apart ? apart.clearsAtMs : Expiries.NEVER;
  }

  /** The field as a reader sees it. */
  EndedField<?, ?> ended() {
    return ended;
  }

  /** As a reader sees it at a time. */
  @Override
  Apart at(long timeMs) {
    return new Apart(common, own, timeMs);
  }

  /** Without what was over at a time. */
  Store<?> cleared(long clearedMs, long timeMs) {
    return of(common, (CausalCrdt<?, ?>) own.cleared(clearedMs), timeMs);
  }

  /** The join of two stores of a field of which one is apart at least; the first one itself where it changes nothing. */
  @SuppressWarnings("ReferenceEquality") // the very same parts: nothing changed
  static Store<?> join(
      Store<?> ours,
      CausalContext mine,
      Store<?> theirs,
      CausalContext theirContext,
      Changes changes,
      long timeMs) {
    Store<?> common = joined(common(ours), mine, common(theirs), theirContext, changes);
    CausalCrdt<?, ?> before = own(ours);
    CausalCrdt<?, ?> other = own(theirs);
    CausalCrdt<?, ?> own = before == null
        ? other
        : other == null ? before : (CausalCrdt<?, ?>) Crdt.join(before, other);
    return own == null || (common == common(ours) && before != null && own.equals(before))
        ? ours
        : of(common, own, timeMs);
  }

  @SuppressWarnings("unchecked") // one field, one type
  private static <T extends Store<T>> Store<?> joined(
      Store<?> ours,
      CausalContext mine,
      Store<?> theirs,
      CausalContext theirContext,
      Changes changes) {
    return ((T) ours).join(mine, (T) theirs, theirContext, changes);
  }

  @Override
  Apart join(CausalContext mine, Apart theirs, CausalContext theirContext, Changes changes) {
    return (Apart) join(this, mine, theirs, theirContext, changes, Long.MIN_VALUE);
  }

  /** What is over already is left to its end, which somebody may set anew. */
  @Override
  Apart deleted() {
    return new Apart(common.deleted(), ended.deletion(), Long.MIN_VALUE);
  }

  @Override
  Apart within(CausalContext part) {
    return alone(common.within(part));
  }

  /** With nothing that has an end. */
  private Apart alone(Store<?> part) {
    return new Apart(part, (CausalCrdt<?, ?>) own.type().empty(), Long.MIN_VALUE);
  }

  /** With something else in the place of what shares the context of the map. */
  Apart withCommon(Store<?> store) {
    return new Apart(store, own, Long.MIN_VALUE);
  }

  /** The end of what is gone goes as well. */
  @Override
  Apart without(Set<ReplicaId> replicas, CausalContext rest) {
    Set<ReplicaId> gone = new TreeSet<>();
    for (ReplicaId writer : own.replicas()) {
      if (replicas.stream().anyMatch(replica -> replica.wroteAs(writer))) {
        gone.add(writer);
      }
    }
    CausalCrdt<?, ?> left = gone.isEmpty()
        ? own
        : gone.containsAll(own.replicas())
            ? (CausalCrdt<?, ?>) own.type().empty()
            : own.without(gone);
    return new Apart(common.without(replicas, rest), left, Long.MIN_VALUE);
  }

  @Override
  void addCounting(Set<ReplicaId> replicas) {
    common.addCounting(replicas);
  }

  @Override
  void addCounted(Set<ReplicaId> replicas) {
    common.addCounted(replicas);
  }

  @Override
  boolean hasCounters() {
    return true;
  }

  @Override
  Apart countersBeyond(Summary peer) {
    return this;
  }

  @Override
  List<Apart> counterParts(long weight) {
    List<Apart> parts = new ArrayList<>();
    if (common.hasCounters()) {
      common.counterParts(weight).forEach(part -> parts.add(alone((Store<?>) part)));
    }
    for (Iterator<? extends Crdt<?>> own = this.own.chunks(weight); own.hasNext(); ) {
      parts.add(
          new Apart(this.own.type().emptyStore(), (CausalCrdt<?, ?>) own.next(), Long.MIN_VALUE));
    }
    return parts;
  }

  @Override
  Apart moved(Apart known, UnaryOperator<ReplicaId> names) {
    throw new IllegalStateException("a field of a nested map cannot have its own expiry");
  }

  @Override
  long weightOf(Dot dot) {
    return common.weightOf(dot);
  }

  @Override
  boolean isLive() {
    return shown.isLive();
  }

  @Override
  Dots<?> dots() {
    return common.dots();
  }

  @Override
  long countersDigest() {
    return common.countersDigest() + (own.isEmpty() ? 0 : Hash.of(OWN, own.digest()));
  }

  /** As {@link Crdt#exceeds}. What was cleared here, and comes again, is nothing that the replica wrote elsewhere: the map has heard of its beginning. */
  static boolean exceeds(Store<?> ours, Store<?> theirs, ReplicaId replica) {
    CausalCrdt<?, ?> own = own(ours);
    CausalCrdt<?, ?> other = own(theirs);
    if (own != null && other != null) {
      Set<ReplicaId> known = other.replicas();
      for (ReplicaId writer : own.replicas()) {
        if (replica.wroteAs(writer) && known.contains(writer) && Crdt.exceeds(own, other, writer)) {
          return true;
        }
      }
    }
    return exceedsCommon(common(ours), common(theirs), replica);
  }

  @SuppressWarnings("unchecked") // one field, one type
  private static <T extends Store<T>> boolean exceedsCommon(
      Store<?> ours, Store<?> theirs, ReplicaId replica) {
    return ((T) ours).exceeds((T) theirs, replica);
  }

  @Override
  long digestOf(ReplicaId replica) {
    long sum = common.digestOf(replica);
    for (ReplicaId writer : own.replicas()) {
      sum += replica.wroteAs(writer) ? Hash.of(Hash.of(writer), own.digestOf(writer)) : 0;
    }
    return sum;
  }

  @Override
  long weight() {
    return common.weight() + own.weight();
  }

  @Override
  int breadth() {
    return common.breadth() + (own.isEmpty() ? 0 : 1 + own.store().breadth());
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Apart that && common.equals(that.common) && own.equals(that.own));
  }

  @Override
  public int hashCode() {
    return 31 * common.hashCode() + own.hashCode();
  }

  @Override
  public String toString() {
    return common + " and apart " + own;
  }
}
