package io.miso.crdt;

import java.util.HashMap;
import java.util.Map;

/**
 * One writer's appends to an {@link AppendLog} since it last saw the log deleted, according to the log's counter.
 *
 * @param dots from the first entry to the latest count
 */
record AppendRun(DotRange dots, long total) {
  /** An append writes its entry, and then the count. */
  static final int DOTS_PER_APPEND = 2;

  /** Returns each writer's latest run. A deletion by another replica leaves the total in its reset. */
  static Map<ReplicaId, AppendRun> allOf(AppendLog log) {
    Map<ReplicaId, AppendRun> runs = new HashMap<>();
    for (Live<Cell> cell : log.appendCounts()) {
      Cell write = cell.write();
      Dot last = write.kind() == Cell.Kind.CONTRIBUTION ? cell.dot() : write.cancelled();
      if (last != null
          && write.stamp() <= last.sequence()
          && write.value() instanceof Value.Whole total) {
        DotRange dots =
            new DotRange(last.replica(), Math.max(1, write.stamp() - 1), last.sequence());
        runs.merge(
            last.replica(),
            new AppendRun(dots, total.value()),
            (one, other) -> one.dots.last() > other.dots.last() ? one : other);
      }
    }
    return runs;
  }
}
