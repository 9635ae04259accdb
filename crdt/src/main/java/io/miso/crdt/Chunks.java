package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Splits a state into deltas on demand: first its dots, then its counters, then the writes that its deadlines have observed. */
final class Chunks<S extends CausalCrdt<S, T>, T extends Store<T>> implements Iterator<S> {

  private static final long RUN_WEIGHT = 32; // upper bound for a run with its replica id
  private static final long SMALL_WEIGHT = 1_024;

  private final CausalCrdt<S, T> state;
  private final long weight;
  private final Iterator<DotRange> runs;
  private final Iterator<T> counters;
  private @Nullable DotRange rest; // the remainder of the run in which the last chunk ended
  private final Iterator<? extends Crdt<?>> observed;

  /** The observed writes without which a chunk's expired content would look live; null if there are none, or too many for one chunk. */
  private final @Nullable Crdt<?> inEveryChunk;

  private boolean sentLifetimes;

  /** Splits the part of a state that has some runs of its context, and the counters of a store. */
  Chunks(CausalCrdt<S, T> state, Iterator<DotRange> runs, T counted, long weight) {
    if (weight < 1) {
      throw new IllegalArgumentException("weight must be at least 1, not " + weight);
    }
    this.state = state;
    this.weight = weight;
    this.runs = runs;
    this.counters = counted.counterParts(weight).iterator();
    Crdt<?> writes = state.deadlines().observed().orElse(null);
    this.observed = writes == null ? Collections.emptyIterator() : writes.chunks(weight);
    Crdt<?> late = writes == null ? null : state.expiration().observedAfterDeadline();
    this.inEveryChunk =
        late == null || late.weight() > Math.max(weight, SMALL_WEIGHT) ? null : late;
  }

  @Override
  public boolean hasNext() {
    return rest != null
        || runs.hasNext()
        || counters.hasNext()
        || observed.hasNext()
        || (!sentLifetimes && !state.deadlines().isEmpty());
  }

  @Override
  public S next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    boolean hasDots = rest != null || runs.hasNext();
    CausalContext part = CausalContext.empty();
    T store = state.emptyStore();
    Crdt<?> writes = inEveryChunk;
    if (hasDots) {
      part = CausalContext.ofRanges(nextRuns());
      store = state.store().within(part);
    } else if (counters.hasNext()) {
      store = counters.next();
    } else if (observed.hasNext()) {
      writes = observed.next();
    }
    sentLifetimes = true;
    // Every chunk has the lifetimes and write times, because it may arrive alone.
    return state.create(store, part, state.deadlines().withObserved(writes), state.writeTimes());
  }

  private List<DotRange> nextRuns() {
    List<DotRange> taken = new ArrayList<>();
    long room = weight;
    while (room > 0 && (rest != null || runs.hasNext())) {
      DotRange run = rest == null ? runs.next() : rest;
      rest = null;
      room = take(run, room - RUN_WEIGHT, taken);
    }
    return taken;
  }

  /**
   * Takes as much of a run as fits, but at least one live dot per chunk, and returns the remaining
   * weight budget.
   */
  private long take(DotRange run, long room, List<DotRange> taken) {
    long left = room;
    long last = 0;
    for (var live = state.store().dots().within(run); live.hasNext(); ) {
      Dots.Entry entry = live.next();
      left -= state.store().weightOf(entry);
      if (left < 0 && last == 0 && !taken.isEmpty()) {
        rest = run;
        return 0;
      }
      if (left < 0 && last > 0) {
        taken.add(new DotRange(run.replica(), run.first(), last));
        rest = new DotRange(run.replica(), last + 1, run.last());
        return 0;
      }
      last = entry.dot().sequence();
    }
    taken.add(run);
    return left;
  }
}
