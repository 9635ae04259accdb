package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Collects the context that removes some live dots. The live dots of a log are never adjacent, so a large removal also covers the dead dots between
 * them. Its context then stays small. Not thread-safe.
 */
final class RemovedDots {
  private final LiveTable<?> table;
  private final CausalContext context;
  private final List<Dot> pending = new ArrayList<>();
  private final List<DotRange> ranges = new ArrayList<>();

  /** Takes the state before the removal. */
  RemovedDots(LiveTable<?> table, CausalContext context) {
    this.table = table;
    this.context = context;
  }

  /** Adds a live dot that was not added before. */
  void add(Dot dot) {
    pending.add(dot);
    if (pending.size() > PageLimits.STEP_DOTS) {
      Collections.sort(pending);
      cover(0, pending.size());
      pending.clear();
    }
  }

  /** Bisects the pending dots until no other live dot is between them. */
  private void cover(int from, int until) {
    Dot first = pending.get(from);
    Dot last = pending.get(until - 1);
    if (first.replica().equals(last.replica())) {
      DotRange range = new DotRange(first.replica(), first.sequence(), last.sequence());
      if (until - from == 1 || table.count(range) == until - from) {
        ranges.add(range);
        return;
      }
    }
    cover(from, (from + until) >>> 1);
    cover((from + until) >>> 1, until);
  }

  CausalContext toContext() {
    CausalContext exact = CausalContext.of(pending);
    return ranges.isEmpty()
        ? exact
        : CausalContext.ofRanges(ranges).intersect(context).join(exact);
  }
}
