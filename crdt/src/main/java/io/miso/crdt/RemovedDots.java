package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the context that removes any number of live dots, in any order. It keeps only their runs. Not thread-safe. */
final class RemovedDots {
  /** Merging copies all runs, so it waits for one new dot per this many runs. */
  private static final int RUNS_PER_PENDING_DOT = 16;

  /** A run takes this fraction of the heap that it needs in a delta. */
  private static final int PACKING = 4;

  /** The state before the removal; null if the context is exact. */
  private final @Nullable LiveTable<?> table;

  private final CausalContext known;
  private final List<Dot> pending = new ArrayList<>();
  private CausalContext merged = CausalContext.empty();
  private int maxPending = PageLimits.STEP_DOTS;

  private RemovedDots(@Nullable LiveTable<?> table, CausalContext known) {
    this.table = table;
    this.known = known;
  }

  /** Starts a context of exactly the added dots. It throws a {@link TooLargeException} if their runs do not fit into the heap. */
  static RemovedDots exactly() {
    return new RemovedDots(null, CausalContext.empty());
  }

  /**
   * Starts a context that also covers the dead dots between the added ones. It has few runs even for a log, whose live dots are never adjacent.
   *
   * <p>A dead dot may have been overwritten. Each receiver must therefore have its successor already, or get it in the same delta. Otherwise that
   * receiver loses a key that was never removed.
   */
  static RemovedDots withGaps(CausalCrdt<?, ? extends LiveStore<?, ?>> before) {
    return new RemovedDots(before.store().dots(), before.context());
  }

  /** Adds a live dot that was not added before. */
  void add(Dot dot) {
    pending.add(dot);
    if (pending.size() >= maxPending) {
      mergePending();
      requireRoom(merged.rangeCount() / PACKING);
    }
  }

  CausalContext toContext() {
    mergePending();
    requireRoom(merged.rangeCount());
    return merged;
  }

  private void mergePending() {
    if (table == null || pending.isEmpty()) {
      merged = merged.join(CausalContext.of(pending));
    } else {
      Collections.sort(pending);
      List<DotRange> ranges = new ArrayList<>();
      cover(table, 0, pending.size(), ranges);
      merged = merged.join(CausalContext.ofRanges(ranges).intersect(known));
    }
    pending.clear();
    maxPending = Math.max(PageLimits.STEP_DOTS, merged.rangeCount() / RUNS_PER_PENDING_DOT);
  }

  /** Bisects the pending dots until no other live dot is between them. */
  private void cover(LiveTable<?> live, int from, int until, List<DotRange> ranges) {
    Dot first = pending.get(from);
    Dot last = pending.get(until - 1);
    if (first.replica().equals(last.replica())) {
      DotRange range = new DotRange(first.replica(), first.sequence(), last.sequence());
      if (until - from == 1 || live.count(range) == until - from) {
        ranges.add(range);
        return;
      }
    }
    cover(live, from, (from + until) >>> 1, ranges);
    cover(live, (from + until) >>> 1, until, ranges);
  }

  /** A context with gaps describes a change that has already happened, or a trim whose runs are few. */
  private void requireRoom(int runs) {
    if (table == null) {
      DecodedSize.requireCount(runs);
    }
  }
}
