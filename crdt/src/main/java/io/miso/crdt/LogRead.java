package io.miso.crdt;

import io.miso.crdt.LogProgress.Count;
import io.miso.crdt.LogProgress.Item;
import io.miso.crdt.LogProgress.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One {@linkplain LogProgress#read read}. It merges the unread ranges of dots by the ids of their entries, and compares each writer's entries with its count of appends. */
final class LogRead {
  /** The first unread entry of a range, the cells after it, and the range's end. */
  private record Head(Item item, Iterator<Live<Cell>> cells, long last) {
    DotRange rest() {
      return new DotRange(item.dot().replica(), item.dot().sequence(), last);
    }
  }

  private static final Count NO_RUN = new Count(0, 0);

  private final AppendLog log;
  private final LogProgress before;
  private final CausalContext unread;
  private final Map<ReplicaId, AppendRun> runs;
  private final Map<ReplicaId, Count> counts;
  private final PriorityQueue<Head> heads = new PriorityQueue<>(
      Comparator.comparing((Head head) -> head.item().entry().id())
          .thenComparing(head -> head.item().dot()));

  /** The ranges that stay unread. */
  private final List<DotRange> left = new ArrayList<>();

  private final Set<Dot> gaps = new HashSet<>();
  private long trimmed;
  private long remaining;

  LogRead(AppendLog log, LogProgress before, Set<Dot> skipped) {
    this.log = log;
    this.before = before;
    this.unread = log.context().minus(before.passed());
    this.runs = AppendRun.allOf(log);
    this.counts = new HashMap<>(before.counts());
    findHeads(skipped);
  }

  /** A gap also holds back the later replica ids of its node, which follow in the order of the ranges. */
  private void findHeads(Set<Dot> skipped) {
    Dot missing = null;
    for (DotRange range : unread.ranges()) {
      if (missing == null || !missing.replica().hasNodeOf(range.replica())) {
        missing = missingBefore(range);
      }
      Head head = head(log.store().dots().within(range), range.last());
      if (missing != null && head != null) {
        gaps.add(missing);
      }
      if (missing != null && !skipped.contains(missing)) {
        left.add(range);
      } else if (head != null) {
        heads.add(head);
      }
    }
  }

  /** The dots before a run belong to a deleted log, and never arrive if its tombstone was dropped. */
  private @Nullable Dot missingBefore(DotRange range) {
    AppendRun run = runs.get(range.replica());
    long reached = Math.max(
        before.passed().max(range.replica()), run == null ? 0 : run.dots().first() - 1);
    return range.first() - 1 > reached ? new Dot(range.replica(), reached + 1) : null;
  }

  private static @Nullable Head head(Iterator<Live<Cell>> cells, long last) {
    while (cells.hasNext()) {
      Live<Cell> cell = cells.next();
      if (AppendLog.isEntry(cell)) {
        return new Head(new Item(cell.dot(), AppendLog.entryIn(cell)), cells, last);
      }
    }
    return null;
  }

  Step take(int maxItems, long maxWeight) {
    heads.forEach(head -> startCount(head.item().dot().replica()));
    unread.replicas().forEach(this::followRun);
    List<Item> items = new ArrayList<>();
    for (long weight = 0; items.size() < maxItems && !heads.isEmpty(); ) {
      weight += heads.element().item().entry().payload().weight();
      if (weight > maxWeight && !items.isEmpty()) {
        break;
      }
      items.add(next());
    }
    heads.forEach(head -> left.add(head.rest()));
    CausalContext rest = CausalContext.ofRanges(left);
    CausalContext read = unread.minus(rest);
    CausalContext passed = before.passed().join(read);
    read.replicas().forEach(writer -> countDeleted(writer, read));
    unread.replicas().forEach(writer -> balance(writer, passed, rest));
    return new Step(
        items,
        new LogProgress(passed, before.kept(), counts, before.retired())
            .withoutFinishedWriters(log),
        trimmed,
        remaining,
        !heads.isEmpty(),
        gaps);
  }

  private Item next() {
    Head head = heads.remove();
    Head following = head(head.cells(), head.last());
    if (following != null) {
      heads.add(following);
    }
    Dot dot = head.item().dot();
    counts.computeIfPresent(
        dot.replica(),
        (writer, count) ->
            dot.sequence() < count.run() ? count : new Count(count.run(), count.entries() + 1));
    return head.item();
  }

  /** The first parts of a large log can be read before its total has arrived. */
  private void startCount(ReplicaId writer) {
    if (before.passed().max(writer) == 0) {
      counts.putIfAbsent(writer, NO_RUN);
    }
  }

  /** Starts to count a writer's new run. */
  private void followRun(ReplicaId writer) {
    AppendRun run = runs.get(writer);
    Count count = counts.get(writer);
    if (run != null && (count == null || count.run() < run.dots().first())) {
      long passed = (size(before.passed().intersect(CausalContext.of(run.dots()))) + 1)
          / AppendRun.DOTS_PER_APPEND;
      long read = count == null ? passed : Math.min(passed, count.entries());
      counts.put(writer, new Count(run.dots().first(), Math.min(read, run.total())));
    }
  }

  /** Estimates how many of the dots that this read has passed were entries of a deleted log. */
  private void countDeleted(ReplicaId writer, CausalContext read) {
    AppendRun run = runs.get(writer);
    DeletedAppends deleted = DeletedAppends.of(log, writer, run);
    CausalContext dots = deleted.dots().intersect(read);
    long lost = (size(dots) - cells(dots)) / AppendRun.DOTS_PER_APPEND;
    if (lost > 0
        && (before.counts().containsKey(writer) || deleted.hasReset() || isNewAppender(writer))) {
      trimmed += lost;
      if (run == null) {
        // If the total arrives after all, it includes these.
        Count count = counts.getOrDefault(writer, NO_RUN);
        counts.put(writer, new Count(count.run(), count.entries() + lost));
      }
    }
  }

  private boolean isNewAppender(ReplicaId writer) {
    return before.passed().max(writer) == 0 && !log.mayHaveConsumed(writer) && !hasMarked(writer);
  }

  /** Another replica's marks may have replaced the writer's. That is less likely than a deletion if the writer's node appends. */
  private boolean hasMarked(ReplicaId writer) {
    List<ReplicaId> markers = log.markers();
    return markers.contains(writer)
        || (!markers.isEmpty() && counts.keySet().stream().noneMatch(writer::hasNodeOf));
  }

  /** Counts the appends as trimmed that were not read, and can be neither among the unread cells nor on their way. */
  private void balance(ReplicaId writer, CausalContext passed, CausalContext rest) {
    AppendRun run = runs.get(writer);
    Count count = counts.get(writer);
    long cells = cells(upTo(rest, writer, Long.MAX_VALUE));
    if (run == null
        || count == null
        || count.run() != run.dots().first()
        || run.total() <= count.entries()) {
      remaining += cells;
      return;
    }
    long owed = run.total() - count.entries();
    long lost = Math.max(
        0, owed - cells - size(CausalContext.of(run.dots()).minus(passed).minus(rest)));
    counts.put(writer, new Count(count.run(), count.entries() + lost));
    trimmed += lost;
    remaining += owed - lost;
  }

  private static CausalContext upTo(CausalContext dots, ReplicaId writer, long last) {
    return last < 1
        ? CausalContext.empty()
        : CausalContext.of(new DotRange(writer, 1, last)).intersect(dots);
  }

  private static long size(CausalContext dots) {
    return dots.ranges().stream()
        .mapToLong(range -> range.last() - range.first() + 1)
        .sum();
  }

  private long cells(CausalContext dots) {
    return log.store().count(dots);
  }
}
