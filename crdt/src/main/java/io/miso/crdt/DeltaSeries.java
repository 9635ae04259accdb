package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable series of deltas of one type, whose join is computed on demand. A delta that overwrites an element adds a run to the causal context,
 * and a join copies all runs, so joining such deltas one by one would take quadratic time. A series takes amortized logarithmic time per delta.
 */
public final class DeltaSeries {

  /** A delta is joined at once while the context has at most this many runs, which is always so for counters and registers. */
  private static final int MAX_EAGER_RUNS = 4;

  // The series is joined once the deferred deltas exceed both these and the joined part. That
  // bounds the memory of overwritten values.
  private static final int MIN_DEFERRED = 16_384;
  private static final long MIN_DEFERRED_WEIGHT = 1 << 20;

  private final Crdt<?> first;
  private final Crdt<?> last;

  /** Null if the series has only one delta. */
  private final @Nullable DeltaSeries earlier;

  private final int deferred;
  private final long deferredWeight;

  private DeltaSeries(Crdt<?> last, @Nullable DeltaSeries earlier) {
    this.first = earlier == null ? last : earlier.first;
    this.last = last;
    this.earlier = earlier;
    this.deferred = earlier == null ? 0 : earlier.deferred + 1;
    this.deferredWeight = earlier == null ? 0 : earlier.deferredWeight + last.weight();
  }

  /**
   * Appends a delta to a series.
   *
   * @param series null to start one
   */
  public static DeltaSeries plus(@Nullable DeltaSeries series, Crdt<?> delta) {
    if (series == null) {
      return new DeltaSeries(delta, null);
    }
    if (series.earlier == null
        && series.first.context().rangeCount() <= MAX_EAGER_RUNS
        && !hasManyDots(series.first)
        && !hasManyDots(delta)) {
      return new DeltaSeries(Crdt.join(series.first, delta), null);
    }
    DeltaSeries longer = new DeltaSeries(delta, series);
    return longer.isDue() ? new DeltaSeries(longer.join(), null) : longer;
  }

  /** Joining such a delta would copy its list, or build pages that nothing reads. */
  private static boolean hasManyDots(Crdt<?> delta) {
    return delta.entryCount() > MAX_EAGER_RUNS && delta instanceof Dotted;
  }

  private boolean isDue() {
    return (deferred > MIN_DEFERRED && deferred > first.context().rangeCount() + first.entryCount())
        || (deferredWeight > MIN_DEFERRED_WEIGHT && deferredWeight > first.weight());
  }

  /** Returns an upper bound of the join's {@link Crdt#weight}. */
  public long weight() {
    return first.weight() + deferredWeight;
  }

  /** Computes the join of the deltas. */
  public Crdt<?> join() {
    if (earlier == null) {
      return last;
    }
    List<Crdt<?>> deltas = new ArrayList<>(deferred + 1);
    for (DeltaSeries each = this; each != null; each = each.earlier) {
      deltas.add(each.last);
    }
    // The join of documents also removes cells that no delta names.
    return first instanceof Dotted && !(first instanceof Document)
        ? joinInOnePass(deltas)
        : joinInPairs(deltas);
  }

  /** A dot stays live unless one of the deltas has removed it. Of different writes under one dot, the greatest wins. */
  @SuppressWarnings("unchecked") // all deltas have the same type
  private static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>>
      Crdt<?> joinInOnePass(List<Crdt<?>> newestFirst) {
    List<DotRange> seen = new ArrayList<>(2 * newestFirst.size());
    List<DotRange> removed = new ArrayList<>(newestFirst.size());
    List<Live<W>> lives = new ArrayList<>(newestFirst.size());
    Deadlines deadlines = Deadlines.NONE;
    WriteTimes times = WriteTimes.NONE;
    for (int i = newestFirst.size() - 1; i >= 0; i--) {
      S delta = (S) newestFirst.get(i);
      for (DotRange run : delta.context().ranges()) {
        seen.add(run);
        delta.addRemoved(run, removed);
      }
      delta.store().dots().forEach(lives::add);
      deadlines = deadlines.join(delta.deadlines());
      times = times.join(delta.writeTimes());
    }
    S any = (S) newestFirst.get(0);
    return any.create(
        any.store().holding(survivors(lives, CausalContext.ofRanges(removed))),
        CausalContext.ofRanges(seen),
        deadlines,
        times);
  }

  private static <W extends Write<W>> List<Live<W>> survivors(
      List<Live<W>> lives, CausalContext removed) {
    lives.sort((one, other) -> one.dot().equals(other.dot())
        ? other.write().compareTo(one.write())
        : one.dot().compareTo(other.dot()));
    List<Live<W>> survivors = new ArrayList<>(lives.size());
    Dot previous = null;
    for (Live<W> live : lives) {
      if (!live.dot().equals(previous) && !removed.contains(live.dot())) {
        survivors.add(live);
      }
      previous = live.dot();
    }
    return survivors;
  }

  private static Crdt<?> joinInPairs(List<Crdt<?>> deltas) {
    int half = deltas.size() / 2;
    return half == 0
        ? deltas.get(0)
        : Crdt.join(
            joinInPairs(deltas.subList(half, deltas.size())), joinInPairs(deltas.subList(0, half)));
  }
}
