package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The immutable set of dots that a replica has observed, whether or not they are still live.
 *
 * <p>It stores runs of consecutive sequence numbers per replica: a version vector (the run that
 * starts at 1) plus the dots beyond it. Runs merge automatically as gaps close (Almeida, Shoker,
 * Baquero 2018, on causal contexts). The size depends on the number of replicas and on the gaps
 * left by deltas that have not yet arrived, and not on the number of events.
 *
 * <p>A replica has all of its own earlier dots, so its own entry never has a gap.
 */
public final class CausalContext {

  private static final CausalContext EMPTY = new CausalContext(new ReplicaId[0], new long[0][]);
  private static final long REPLICA_WEIGHT = 26;
  private static final long RUN_WEIGHT = 6;

  // Most contexts are one run of one replica, which is stored without arrays.
  private final @Nullable ReplicaId onlyReplica;
  private final long onlyFirst;
  private final long onlyLast;
  private final ReplicaId[] replicas; // ascending; empty if there is one run
  private final long[][] runs; // for each replica: see Runs

  private CausalContext(ReplicaId replica, long first, long last) {
    this.onlyReplica = replica;
    this.onlyFirst = first;
    this.onlyLast = last;
    this.replicas = EMPTY.replicas;
    this.runs = EMPTY.runs;
  }

  private CausalContext(ReplicaId[] replicas, long[][] runs) {
    this.onlyReplica = null;
    this.onlyFirst = 0;
    this.onlyLast = 0;
    this.replicas = replicas;
    this.runs = runs;
  }

  /** Returns the context of the first entries of the arrays, which the caller must not use again. Equal contexts always get the same form. */
  private static CausalContext of(ReplicaId[] replicas, long[][] runs, int size) {
    if (size == 1 && runs[0].length == 2) {
      return new CausalContext(replicas[0], runs[0][0], runs[0][1]);
    }
    if (size > 0 && size == replicas.length) {
      return new CausalContext(replicas, runs);
    }
    return size == 0
        ? EMPTY
        : new CausalContext(Arrays.copyOf(replicas, size), Arrays.copyOf(runs, size));
  }

  private int size() {
    return onlyReplica == null ? replicas.length : 1;
  }

  private ReplicaId replica(int index) {
    return onlyReplica == null ? replicas[index] : onlyReplica;
  }

  private long[] runs(int index) {
    return onlyReplica == null ? runs[index] : new long[] {onlyFirst, onlyLast};
  }

  /** Returns a negative number if this context has no dot of the replica. */
  private int indexOf(ReplicaId replica) {
    if (onlyReplica == null) {
      return Arrays.binarySearch(replicas, replica);
    }
    return onlyReplica.equals(replica) ? 0 : -1;
  }

  public static CausalContext empty() {
    return EMPTY;
  }

  public static CausalContext of(Dot dot) {
    return new CausalContext(dot.replica(), dot.sequence(), dot.sequence());
  }

  public static CausalContext of(DotRange range) {
    return new CausalContext(range.replica(), range.first(), range.last());
  }

  /** The context that holds exactly these dots. */
  static CausalContext of(Collection<Dot> dots) {
    if (dots.size() < 2) {
      return dots.isEmpty() ? EMPTY : of(dots.iterator().next());
    }
    if (dots.size() == 2) {
      Iterator<Dot> both = dots.iterator();
      return of(both.next(), both.next());
    }
    List<DotRange> ranges = new ArrayList<>(dots.size());
    dots.forEach(dot -> ranges.add(new DotRange(dot.replica(), dot.sequence(), dot.sequence())));
    return ofRanges(ranges);
  }

  /** The delta of an overwrite has two dots of one replica. */
  static CausalContext of(Dot one, Dot other) {
    if (other.sequence() - one.sequence() == 1 && one.replica().equals(other.replica())) {
      return new CausalContext(one.replica(), one.sequence(), other.sequence());
    }
    if (!one.replica().equals(other.replica()) || other.sequence() - one.sequence() < 2) {
      return of(one).join(of(other));
    }
    long[] runs = {one.sequence(), one.sequence(), other.sequence(), other.sequence()};
    return new CausalContext(new ReplicaId[] {one.replica()}, new long[][] {runs});
  }

  /**
   * Returns the context with exactly the dots of these ranges, which can overlap and be unordered.
   */
  public static CausalContext ofRanges(Collection<DotRange> ranges) {
    if (ranges.size() == 1) {
      return of(
          ranges instanceof List<DotRange> list
              ? list.get(0)
              : ranges.iterator().next());
    }
    ReplicaId only = onlyReplicaOf(ranges);
    if (only != null) {
      return of(new ReplicaId[] {only}, new long[][] {Runs.ofUnordered(ranges)}, 1);
    }
    DotRange[] ordered = ranges.toArray(new DotRange[ranges.size()]);
    Arrays.sort(ordered, (one, other) -> {
      int order = one.replica().compareTo(other.replica());
      return order != 0 ? order : Long.compare(one.first(), other.first());
    });
    ReplicaId[] replicas = new ReplicaId[ordered.length];
    long[][] runs = new long[ordered.length][];
    int size = 0;
    for (int from = 0, to = 0; from < ordered.length; from = to) {
      replicas[size] = ordered[from].replica();
      while (to < ordered.length && ordered[to].replica().equals(replicas[size])) {
        to++;
      }
      runs[size++] = Runs.ofOrdered(ordered, from, to);
    }
    return of(replicas, runs, size);
  }

  /** Returns null unless there are ranges, and all are of one replica. */
  private static @Nullable ReplicaId onlyReplicaOf(Collection<DotRange> ranges) {
    ReplicaId only = null;
    for (DotRange range : ranges) {
      if (only != null && only.compareTo(range.replica()) != 0) {
        return null;
      }
      only = range.replica();
    }
    return only;
  }

  /** Returns all runs, sorted by replica and sequence number. No two overlap or are adjacent. */
  public List<DotRange> ranges() {
    List<DotRange> ranges = new ArrayList<>(rangeCount());
    forEachRange((replica, first, last) -> ranges.add(new DotRange(replica, first, last)));
    return ranges;
  }

  /** Receives the runs of a context. */
  public interface RangeVisitor {
    void visit(ReplicaId replica, long first, long last);
  }

  /** Visits the {@link #ranges} without creating them. */
  public void forEachRange(RangeVisitor visitor) {
    if (onlyReplica != null) {
      visitor.visit(onlyReplica, onlyFirst, onlyLast);
    }
    for (int i = 0; i < replicas.length; i++) {
      long[] own = runs[i];
      for (int run = 0; run < own.length; run += 2) {
        visitor.visit(replicas[i], own[run], own[run + 1]);
      }
    }
  }

  /** Returns null unless this context is exactly one run. */
  public @Nullable DotRange onlyRange() {
    return onlyReplica == null ? null : new DotRange(onlyReplica, onlyFirst, onlyLast);
  }

  /** Returns the number of {@link #ranges}. */
  public int rangeCount() {
    if (onlyReplica != null) {
      return 1;
    }
    int count = 0;
    for (long[] each : runs) {
      count += each.length / 2;
    }
    return count;
  }

  /** Returns true if this context has more than so many dots. */
  public boolean hasMoreDotsThan(long count) {
    long left = onlyReplica == null ? count : count - (onlyLast - onlyFirst + 1);
    for (long[] each : runs) {
      for (int run = 0; run < each.length && left >= 0; run += 2) {
        left -= each[run + 1] - each[run] + 1;
      }
    }
    return left < 0;
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  public boolean contains(Dot dot) {
    return contains(dot.replica(), dot.sequence(), dot.sequence());
  }

  /** Throws {@link IllegalArgumentException} unless a decoded live dot is in this context. */
  void requireLive(Dot dot) {
    if (!contains(dot)) {
      throw new IllegalArgumentException("live dot " + dot + " is not in the causal context");
    }
  }

  private boolean contains(ReplicaId replica, long first, long last) {
    return onlyReplica == null
        ? Runs.contains(runsOf(replica), first, last)
        : onlyFirst <= first && last <= onlyLast && onlyReplica.equals(replica);
  }

  /** Returns true if this context contains every dot of {@code other}. */
  public boolean containsAll(CausalContext other) {
    if (other.onlyReplica != null) {
      return contains(other.onlyReplica, other.onlyFirst, other.onlyLast);
    }
    for (int i = 0; i < other.size(); i++) {
      long[] theirs = other.runs[i];
      for (int run = 0; run < theirs.length; run += 2) {
        if (!contains(other.replicas[i], theirs[run], theirs[run + 1])) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns true if this context contains a dot of {@code replica} that {@code other} lacks. */
  public boolean exceeds(CausalContext other, ReplicaId replica) {
    if (onlyReplica != null) {
      return onlyReplica.equals(replica) && !other.contains(replica, onlyFirst, onlyLast);
    }
    return !Runs.containsAll(other.runsOf(replica), runsOf(replica));
  }

  /** Returns the replica's highest sequence number in this context, or 0 if there is none. */
  public long max(ReplicaId replica) {
    if (onlyReplica != null) {
      return onlyReplica.equals(replica) ? onlyLast : 0;
    }
    long[] own = runsOf(replica);
    return own.length == 0 ? 0 : own[own.length - 1];
  }

  /**
   * Returns the dot for the replica's next event.
   *
   * @throws ArithmeticException if the replica has used all 2^63 - 1 sequence numbers
   */
  public Dot next(ReplicaId replica) {
    return new Dot(replica, Math.addExact(max(replica), 1));
  }

  /** Returns the union with one dot. */
  CausalContext plus(Dot dot) {
    return dot.sequence() - 1 == onlyLast && dot.replica().equals(onlyReplica)
        ? new CausalContext(dot.replica(), onlyFirst, dot.sequence())
        : join(of(dot));
  }

  /**
   * Returns the union, which is this instance if it already contains the other. Copies the runs of
   * the replicas that differ and shares the rest.
   */
  public CausalContext join(CausalContext other) {
    if (other.isEmpty() || containsAll(other)) {
      return this;
    }
    if (other.containsAll(this)) {
      return other;
    }
    if (onlyReplica != null
        && onlyReplica.equals(other.onlyReplica)
        && onlyFirst - 1 <= other.onlyLast
        && other.onlyFirst - 1 <= onlyLast) { // the two runs overlap or are adjacent
      return new CausalContext(
          onlyReplica, Math.min(onlyFirst, other.onlyFirst), Math.max(onlyLast, other.onlyLast));
    }
    return merge(other);
  }

  private CausalContext merge(CausalContext other) {
    ReplicaId[] names = new ReplicaId[size() + other.size()];
    long[][] joined = new long[names.length][];
    int size = 0;
    int mine = 0;
    int theirs = 0;
    while (mine < size() || theirs < other.size()) {
      int order = order(other, mine, theirs);
      names[size] = order <= 0 ? replica(mine) : other.replica(theirs);
      if (order == 0) {
        joined[size++] = Runs.union(runs(mine++), other.runs(theirs++));
      } else {
        joined[size++] = order < 0 ? runs(mine++) : other.runs(theirs++);
      }
    }
    return of(names, joined, size);
  }

  /** Returns the set difference, which is this instance if the contexts are disjoint. */
  public CausalContext minus(CausalContext other) {
    return perReplica(other, Runs::difference);
  }

  /** Returns the context without the dots of some replicas. */
  CausalContext without(Set<ReplicaId> gone) {
    if (onlyReplica != null) {
      return gone.contains(onlyReplica) ? EMPTY : this;
    }
    ReplicaId[] names = new ReplicaId[size()];
    long[][] kept = new long[size()][];
    int size = 0;
    for (int i = 0; i < replicas.length; i++) {
      if (!gone.contains(replicas[i])) {
        names[size] = replicas[i];
        kept[size++] = runs[i];
      }
    }
    return of(names, kept, size);
  }

  /** Returns the intersection. */
  public CausalContext intersect(CausalContext other) {
    return perReplica(other, Runs::intersection);
  }

  private CausalContext perReplica(CausalContext other, BinaryOperator<long[]> operation) {
    ReplicaId[] names = new ReplicaId[size()];
    long[][] results = new long[size()][];
    int size = 0;
    boolean same = true;
    for (int i = 0; i < size(); i++) {
      long[] result = operation.apply(runs(i), other.runsOf(replica(i)));
      same &= Arrays.equals(result, runs(i));
      if (result.length > 0) {
        names[size] = replica(i);
        results[size++] = result;
      }
    }
    return same ? this : of(names, results, size);
  }

  /** Returns the replicas that have a dot in this context, in ascending order. */
  public List<ReplicaId> replicas() {
    return onlyReplica == null ? List.of(replicas) : List.of(onlyReplica);
  }

  /** Returns the sum of the hashes of each replica's runs. Equal contexts have equal digests. */
  public long digest() {
    long sum = 0;
    for (int i = 0; i < size(); i++) {
      sum += digest(i);
    }
    return sum;
  }

  /** Returns the contribution of one replica to the digest, or 0 if it has no dots. */
  long digestOf(ReplicaId replica) {
    int index = indexOf(replica);
    return index < 0 ? 0 : digest(index);
  }

  private long digest(int index) {
    return Hash.of(Hash.of(replica(index)), runs(index));
  }

  private int order(CausalContext other, int mine, int theirs) {
    if (mine == size()) {
      return 1;
    }
    return theirs == other.size() ? -1 : replica(mine).compareTo(other.replica(theirs));
  }

  private long[] runsOf(ReplicaId replica) {
    int index = indexOf(replica);
    return index < 0 ? Runs.NONE : runs(index);
  }

  /** Returns an estimate of the encoded size in bytes. */
  public long weight() {
    return REPLICA_WEIGHT * size() + RUN_WEIGHT * rangeCount();
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof CausalContext that
            && onlyFirst == that.onlyFirst
            && onlyLast == that.onlyLast
            && Objects.equals(onlyReplica, that.onlyReplica)
            && Arrays.equals(replicas, that.replicas)
            && Arrays.deepEquals(runs, that.runs));
  }

  @Override
  public int hashCode() {
    return ranges().hashCode();
  }

  @Override
  public String toString() {
    return ranges().stream().map(DotRange::toString).collect(Collectors.joining(", ", "[", "]"));
  }
}
