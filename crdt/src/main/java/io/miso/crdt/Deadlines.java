package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The replicated expiry state of a CRDT: its {@linkplain Lifetime lifetimes}, and the writes that their setters had observed. Immutable.
 *
 * <p>Open lifetimes that overlap in time were created concurrently. They act as one, and share the latest of their deadlines. {@link Expiration} derives from
 * this state which writes have expired; docs/adr/0032-expiry.md has the specification and the invariants.
 */
public final class Deadlines {
  /** The deadline of data that never expires. */
  public static final long NEVER = Long.MAX_VALUE;

  /** How long expired data is retained, so that a renewal from a disconnected node can restore it. */
  public static final long RETENTION_MS = 3_600_000;

  /** How many expired lifetimes of one name are retained. Lifetimes that expired together count as one. */
  public static final int RETAINED_LIFETIMES = 3;

  static final Deadlines NONE = new Deadlines(List.of(), null);

  private final List<Lifetime> lifetimes; // ascending by id
  private final @Nullable Crdt<?> observed;
  private final int weight;
  private final long firstMs; // the earliest effective deadline
  private final long @Nullable [] effectiveMs; // of each lifetime; null unless there are several

  private Deadlines(List<Lifetime> lifetimes, @Nullable Crdt<?> observed) {
    this.lifetimes = lifetimes;
    this.observed = observed;
    this.weight = (int) Math.min(Integer.MAX_VALUE, weightOf(lifetimes, observed));
    if (lifetimes.size() > 1) {
      this.effectiveMs = effectiveDeadlines(lifetimes);
      long earliestMs = NEVER;
      for (long each : effectiveMs) {
        earliestMs = Math.min(earliestMs, each);
      }
      this.firstMs = earliestMs;
    } else {
      this.effectiveMs = null;
      this.firstMs = lifetimes.isEmpty() ? NEVER : lifetimes.get(0).deadlineMs();
    }
  }

  private long effectiveMs(int index) {
    return effectiveMs == null ? firstMs : effectiveMs[index];
  }

  /** An open lifetime takes the effective deadline of any other that began before its deadline and ends after it. */
  private static long[] effectiveDeadlines(List<Lifetime> lifetimes) {
    long[] own = new long[lifetimes.size()];
    Integer[] latestFirst = new Integer[own.length];
    for (int i = 0; i < own.length; i++) {
      own[i] = lifetimes.get(i).deadlineMs();
      latestFirst[i] = i;
    }
    Arrays.sort(latestFirst, (a, b) -> Long.compare(own[b], own[a]));
    long[] effective = own.clone();
    for (int i : latestFirst) {
      for (int j = 0; j < own.length && lifetimes.get(i).isOpen(); j++) {
        Lifetime other = lifetimes.get(j);
        if (other.isOpen() && other.startMs() < own[i] && own[i] < own[j]) {
          effective[i] = Math.max(effective[i], effective[j]);
        }
      }
    }
    return effective;
  }

  /**
   * Rebuilds the state from {@link #lifetimes()}, in any order, and {@link #observed()}.
   *
   * @throws IllegalArgumentException if two lifetimes have the same id
   */
  public static Deadlines of(Collection<Lifetime> lifetimes, @Nullable Crdt<?> observed) {
    Lifetime[] sorted = lifetimes.toArray(new Lifetime[lifetimes.size()]);
    Arrays.sort(sorted, (one, other) -> one.id().compareTo(other.id()));
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i].id().equals(sorted[i - 1].id())) {
        throw new IllegalArgumentException("duplicate expiry record " + sorted[i].id());
      }
    }
    return sorted.length == 0
        ? NONE
        : new Deadlines(List.of(sorted), observed == null || observed.isEmpty() ? null : observed);
  }

  public static Deadlines of(Lifetime only) {
    return new Deadlines(List.of(only), null);
  }

  /** Returns all lifetimes, sorted by id. */
  public List<Lifetime> lifetimes() {
    return lifetimes;
  }

  /**
   * Returns the writes that had been observed when a deadline was set, in the form of a deletion. If a member also wrote after its deadline, only these of its
   * writes expire.
   */
  public Optional<Crdt<?>> observed() {
    return Optional.ofNullable(observed);
  }

  public boolean isEmpty() {
    return lifetimes.isEmpty();
  }

  /** Returns true if no lifetime ends. */
  boolean areEndless() {
    return firstMs == NEVER;
  }

  /** Returns true if a lifetime has the replica as a member. */
  public boolean hasMember(ReplicaId replica) {
    return lifetimeOf(replica) != null;
  }

  /** Returns the effective deadline of one of the {@link #lifetimes()}. */
  long deadlineOf(Lifetime lifetime) {
    for (int i = 0; i < lifetimes.size(); i++) {
      if (lifetimes.get(i).id().equals(lifetime.id())) {
        return effectiveMs(i);
      }
    }
    throw new IllegalArgumentException("unknown lifetime " + lifetime.id());
  }

  /** Returns the lifetime with the latest deadline among those that pass the test. */
  @Nullable
  Lifetime latest(Predicate<Lifetime> test) {
    int latest = -1;
    for (int i = 0; i < lifetimes.size(); i++) {
      if ((latest < 0 || effectiveMs(i) > effectiveMs(latest)) && test.test(lifetimes.get(i))) {
        latest = i;
      }
    }
    return latest < 0 ? null : lifetimes.get(latest);
  }

  /** Returns the open lifetime with the latest deadline. */
  @Nullable
  Lifetime latestOpen() {
    if (lifetimes.size() == 1) {
      return lifetimes.get(0).isOpen() ? lifetimes.get(0) : null;
    }
    return latest(Lifetime::isOpen);
  }

  /** Returns true if a lifetime is legacy, or ends more than a tolerance after a time. */
  boolean anyLegacyOrAfter(long timeMs, long toleranceMs) {
    for (int i = 0; i < lifetimes.size(); i++) {
      if (lifetimes.get(i).isLegacy() || effectiveMs(i) - toleranceMs > timeMs) {
        return true;
      }
    }
    return false;
  }

  /** Returns the lifetime that determines a member's deadline, or null if the replica is no member. */
  @Nullable
  Lifetime lifetimeOf(ReplicaId replica) {
    if (lifetimes.size() == 1) {
      return lifetimes.get(0).hasMember(replica) ? lifetimes.get(0) : null;
    }
    return isEmpty() ? null : latest(each -> each.hasMember(replica));
  }

  Set<ReplicaId> members() {
    Set<ReplicaId> members = new HashSet<>();
    lifetimes.forEach(each -> members.addAll(each.members()));
    return members;
  }

  /** Returns the first deadline after the given time, or {@link #NEVER}. */
  long firstAfter(long timeMs) {
    return firstMs > timeMs ? firstMs : first(timeMs, false);
  }

  /** Returns the first deadline of an open lifetime after the given time, or {@link #NEVER}. */
  long firstOpenAfter(long timeMs) {
    return first(timeMs, true);
  }

  private long first(long afterMs, boolean openOnly) {
    long first = NEVER;
    for (int i = 0; i < lifetimes.size(); i++) {
      if (effectiveMs(i) > afterMs && (!openOnly || lifetimes.get(i).isOpen())) {
        first = Math.min(first, effectiveMs(i));
      }
    }
    return first;
  }

  boolean anyPassed(long timeMs) {
    return firstMs != NEVER && firstMs <= timeMs;
  }

  /** Returns the lifetimes whose deadline is after the given time. */
  Deadlines pendingAt(long timeMs) {
    if (!anyPassed(timeMs)) {
      return this;
    }
    List<Lifetime> pending = new ArrayList<>(0);
    for (int i = 0; i < lifetimes.size(); i++) {
      if (effectiveMs(i) > timeMs) {
        pending.add(lifetimes.get(i));
      }
    }
    return pending.isEmpty() ? NONE : of(pending, observed);
  }

  /** Returns the lifetimes after a change to each, without the observed writes. The change must keep the id. */
  @SuppressWarnings("ReferenceEquality") // the same instance: nothing changed
  Deadlines map(UnaryOperator<Lifetime> change) {
    if (lifetimes.size() == 1) {
      return replace(change.apply(lifetimes.get(0)));
    }
    List<Lifetime> changed = new ArrayList<>(lifetimes);
    changed.replaceAll(change);
    return isEmpty() ? NONE : new Deadlines(List.copyOf(changed), null);
  }

  /** Like {@link #map}, for a later version of one lifetime. */
  @SuppressWarnings("ReferenceEquality") // the same instance: nothing changed
  Deadlines replace(Lifetime changed) {
    if (lifetimes.size() == 1) {
      return changed == lifetimes.get(0) ? withObserved(null) : of(changed);
    }
    return map(each -> each.id().equals(changed.id()) ? changed : each);
  }

  /** Forgets some members, and drops the lifetimes that have no others. */
  Deadlines without(Set<ReplicaId> replicas) {
    if (replicas.isEmpty()) {
      return this;
    }
    List<Lifetime> rest = lifetimes.stream()
        .map(each -> each.withoutMembers(replicas))
        .filter(each -> !each.members().isEmpty())
        .toList();
    return of(rest, observed == null ? null : ((CausalCrdt<?, ?>) observed).without(replicas));
  }

  Deadlines withObserved(@Nullable Crdt<?> writes) {
    return (observed == null && writes == null) || isEmpty()
        ? this
        : new Deadlines(lifetimes, writes == null || writes.isEmpty() ? null : writes);
  }

  /** Returns this instance if the other adds nothing. */
  @SuppressWarnings("ReferenceEquality") // the same instance: that side has everything
  Deadlines join(Deadlines other) {
    if (other == this || other.isEmpty()) {
      return this;
    }
    if (isEmpty()) {
      return other;
    }
    List<Lifetime> joined = joinLifetimes(other.lifetimes);
    Crdt<?> writes = observed == null
        ? other.observed
        : other.observed == null ? observed : Crdt.join(observed, other.observed);
    if (joined == lifetimes && Objects.equals(writes, observed)) {
      return this;
    }
    return joined == other.lifetimes && writes == other.observed
        ? other
        : new Deadlines(joined, writes);
  }

  /** Returns this instance's list if the other list adds nothing. */
  @SuppressWarnings("ReferenceEquality") // see Lifetime.join
  private List<Lifetime> joinLifetimes(List<Lifetime> others) {
    Lifetime ours = lifetimes.get(0);
    Lifetime theirs = others.get(0);
    if (lifetimes.size() == 1 && others.size() == 1 && ours.id().equals(theirs.id())) {
      Lifetime joined = ours.join(theirs);
      return joined == ours ? lifetimes : joined == theirs ? others : List.of(joined);
    }
    List<Lifetime> joined = new ArrayList<>(Math.max(lifetimes.size(), others.size()));
    for (int i = 0, j = 0; i < lifetimes.size() || j < others.size(); ) {
      int order = i == lifetimes.size()
          ? 1
          : j == others.size()
              ? -1
              : lifetimes.get(i).id().compareTo(others.get(j).id());
      joined.add(
          order < 0
              ? lifetimes.get(i++)
              : order > 0 ? others.get(j++) : lifetimes.get(i++).join(others.get(j++)));
    }
    return joined.equals(lifetimes)
        ? lifetimes
        : joined.equals(others) ? others : List.copyOf(joined);
  }

  long digest() {
    long sum = observed == null ? 0 : Hash.of(7, observed.digest());
    for (Lifetime each : lifetimes) {
      sum += each.digest();
    }
    return sum;
  }

  long weight() {
    return weight;
  }

  private static long weightOf(List<Lifetime> lifetimes, @Nullable Crdt<?> observed) {
    long weight = observed == null ? 0 : observed.weight();
    for (int i = 0; i < lifetimes.size(); i++) {
      weight += lifetimes.get(i).weight();
    }
    return weight;
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Deadlines that
            && lifetimes.equals(that.lifetimes)
            && Objects.equals(observed, that.observed));
  }

  @Override
  public int hashCode() {
    return lifetimes.hashCode();
  }

  @Override
  public String toString() {
    return observed == null ? lifetimes.toString() : lifetimes + " after " + observed;
  }
}
