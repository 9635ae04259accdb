package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a reader that keeps no state in its {@link AppendLog}. It refers to dots, so it is valid on every replica, and finds entries that arrive late. It lists the
 * recent replica ids of each node, and older ones only while the log has entries of theirs. It is internal, and serves triggers.
 *
 * @param passed the dots that need not be read
 * @param kept the passed dots whose entries {@link #consume} leaves in the log
 * @param retired if such a writer is not in {@code passed}, its removed entries are accounted for, and any others are unread
 */
public record LogProgress(
    CausalContext passed,
    CausalContext kept,
    Map<ReplicaId, Count> counts,
    RetiredWriters retired) {
  public static final LogProgress NONE =
      new LogProgress(CausalContext.empty(), CausalContext.empty(), Map.of(), RetiredWriters.NONE);

  /** This many ids of each node stay listed, because their last appends may still be in flight. */
  private static final int RECENT_IDS = 8;

  /** Up to this many writers stay although the log lacks them, because the replica may only be behind. */
  private static final int MAX_UNKNOWN_WRITERS = 64;

  /** A removal decodes its entries, so it ends with the one that reaches this weight. */
  private static final long MAX_CONSUMED_WEIGHT = 2 << 20;

  /**
   * The appends of one writer that were read or found missing.
   *
   * @param run the sequence number of the writer's first entry since the log was last deleted; 0 if no run is known yet
   */
  public record Count(long run, long entries) {
    private Count max(Count other) {
      return run > other.run || (run == other.run && entries > other.entries) ? this : other;
    }
  }

  /** An entry with its identity. Unlike ids, dots are unique. */
  public record Item(Dot dot, AppendLog.Entry entry) {}

  /**
   * The result of a read.
   *
   * @param next the progress after the items
   * @param trimmed the entries that this read found to have been removed unread
   * @param remaining an estimate of the unread entries after the items
   * @param hasMore true if another read of the same state returns items
   * @param gaps for each node, the first dot that the replica lacks although it has later entries
   */
  public record Step(
      List<Item> items,
      LogProgress next,
      long trimmed,
      long remaining,
      boolean hasMore,
      Set<Dot> gaps) {}

  /** Returns the progress for which exactly the present entries are unread, and none was trimmed. */
  public static LogProgress atStart(AppendLog log) {
    Map<ReplicaId, Count> counts = new HashMap<>();
    Map<ReplicaId, AppendRun> runs = AppendRun.allOf(log);
    runs.forEach((writer, run) -> counts.put(writer, countRemoved(log, run)));
    CausalContext deleted = CausalContext.empty();
    for (ReplicaId writer : log.context().replicas()) {
      deleted = deleted.join(DeletedAppends.of(log, writer, runs.get(writer)).dots());
    }
    return new LogProgress(deleted, CausalContext.empty(), counts, RetiredWriters.NONE);
  }

  private static Count countRemoved(AppendLog log, AppendRun run) {
    return new Count(
        run.dots().first(), run.total() - log.countEntries(CausalContext.of(run.dots())));
  }

  /** Returns the progress that neither reads nor consumes the present entries. */
  public static LogProgress atEnd(AppendLog log) {
    Map<ReplicaId, Count> counts = new HashMap<>();
    AppendRun.allOf(log)
        .forEach((writer, run) -> counts.put(writer, new Count(run.dots().first(), run.total())));
    return new LogProgress(log.context(), log.context(), counts, RetiredWriters.NONE);
  }

  /** Builds the index that a read needs, which later states inherit. */
  public static void prepare(AppendLog log) {
    var unused = log.appendCounts();
  }

  /**
   * Reads the next entries, each writer's in the order of its appends. The time does not depend on the size of the log.
   *
   * @param maxWeight limits the payloads, unless there is only one
   * @param skipped the gaps for which later entries no longer wait
   */
  public Step read(AppendLog log, int maxItems, long maxWeight, Set<Dot> skipped) {
    return new LogRead(log, withoutFormerWriters(log).withRetiredWriters(log), skipped)
        .take(maxItems, maxWeight);
  }

  /** A log that is deleted or expires again and again has new writers each time. */
  private LogProgress withoutFormerWriters(AppendLog log) {
    Set<ReplicaId> former = new HashSet<>(passed.replicas());
    former.addAll(counts.keySet());
    if (former.size() <= log.context().replicas().size() + MAX_UNKNOWN_WRITERS) {
      return this;
    }
    log.context().replicas().forEach(former::remove);
    return retire(former, log);
  }

  /** Lists the retired writers of a log again, each up to its first entry. */
  private LogProgress withRetiredWriters(AppendLog log) {
    if (retired.latest().isEmpty()) {
      return this;
    }
    Map<ReplicaId, Count> all = new HashMap<>(counts);
    AppendRun.allOf(log).forEach((writer, run) -> {
      if (isRetired(writer)) {
        all.computeIfAbsent(writer, same -> countRemoved(log, run));
      }
    });
    return new LogProgress(passedIn(log), kept, all, retired);
  }

  /** Returns the dots that need not be read, including those of a log's retired writers. */
  public CausalContext passedIn(AppendLog log) {
    List<DotRange> removed = new ArrayList<>();
    for (ReplicaId writer : log.context().replicas()) {
      if (isRetired(writer)) {
        Dot first = firstEntry(log, writer);
        long last = first == null ? log.context().max(writer) : first.sequence() - 1;
        // A passed dot would hide a gap before it, for which the node's later entries must wait.
        if (last > 0 && hasNoGap(log, writer, last)) {
          removed.add(new DotRange(writer, 1, last));
        }
      }
    }
    return passed.join(CausalContext.ofRanges(removed).intersect(log.context()));
  }

  /** The dots before a run belong to a deleted log, and may never arrive. */
  private static boolean hasNoGap(AppendLog log, ReplicaId writer, long last) {
    CausalContext missing = CausalContext.of(new DotRange(writer, 1, last)).minus(log.context());
    if (missing.isEmpty()) {
      return true;
    }
    AppendRun run = AppendRun.allOf(log).get(writer);
    return run != null && missing.max(writer) < run.dots().first();
  }

  private boolean isRetired(ReplicaId writer) {
    return retired.contains(writer) && passed.max(writer) == 0;
  }

  /** Retires the old ids that have neither entries nor gaps. An unread id holds back the later ids of its node. */
  LogProgress withoutFinishedWriters(AppendLog log) {
    List<ReplicaId> writers = log.context().replicas();
    Set<ReplicaId> finished = new HashSet<>();
    ReplicaId unread = null;
    for (int i = 0; i + RECENT_IDS < writers.size(); i++) {
      ReplicaId writer = writers.get(i);
      if (log.context().exceeds(passed, writer)) {
        unread = writer;
      } else if (precedes(writer, writers.get(i + RECENT_IDS), log)
          && (unread == null || !unread.hasNodeOf(writer))
          && !passed.exceeds(log.context(), writer)
          && firstEntry(log, writer) == null
          && hasNoGap(log, writer, log.context().max(writer))) {
        finished.add(writer);
      }
    }
    return finished.isEmpty() ? this : retire(finished, log);
  }

  /** A node that was restored from a backup can write under a lower id than before. */
  private static boolean precedes(ReplicaId writer, ReplicaId higher, AppendLog log) {
    return writer.hasNodeOf(higher)
        && log.writeTimes().get(writer) <= log.writeTimes().get(higher);
  }

  private LogProgress retire(Set<ReplicaId> writers, AppendLog log) {
    Map<ReplicaId, Count> rest = new HashMap<>(counts);
    rest.keySet().removeAll(writers);
    return new LogProgress(
        passed.without(writers),
        kept.without(writers),
        rest,
        retired.limitedFor(log.context().replicas()).plus(writers));
  }

  private static @Nullable Dot firstEntry(AppendLog log, ReplicaId writer) {
    List<Live<Cell>> first =
        entries(log, CausalContext.of(new DotRange(writer, 1, log.context().max(writer))), 1);
    return first.isEmpty() ? null : first.get(0).dot();
  }

  /** Returns the appends of the writers that a purge has removed. No later read can count them. */
  public static Map<ReplicaId, Count> purgedAppends(AppendLog before, AppendLog after) {
    Map<ReplicaId, Count> appends = new HashMap<>(atEnd(before).counts);
    after.context().replicas().forEach(appends::remove);
    return appends;
  }

  /** Returns how many entries a purge has removed of the writers that have written since a time. */
  public static long purgedEntries(AppendLog before, AppendLog after, long sinceMs) {
    List<DotRange> purged = before.context().minus(after.context()).ranges().stream()
        .filter(range -> before.writeTimes().get(range.replica()) >= sinceMs)
        .toList();
    return before.countEntries(CausalContext.ofRanges(purged));
  }

  /** Counts the unread ones of some {@link #purgedAppends} as trimmed. Their dots stay unread, because a peer that has renewed the TTL sends them again. */
  public Step countPurged(Map<ReplicaId, Count> appends) {
    Map<ReplicaId, Count> next = new HashMap<>(counts);
    List<ReplicaId> unlisted = new ArrayList<>();
    long trimmed = 0;
    for (Map.Entry<ReplicaId, Count> each : appends.entrySet()) {
      Count all = each.getValue();
      Count known = counts.get(each.getKey());
      if (known != null) {
        Count reached = known.max(all);
        trimmed += reached.entries - (reached.run == known.run ? known.entries : 0);
        next.put(each.getKey(), reached);
      } else if (!retired.contains(each.getKey())) {
        trimmed += all.entries;
        if (next.size() < MAX_UNKNOWN_WRITERS) {
          next.put(each.getKey(), all);
        } else {
          unlisted.add(each.getKey());
        }
      }
    }
    return new Step(
        List.of(),
        new LogProgress(passed, kept, next, retired.plus(unlisted)),
        trimmed,
        0,
        false,
        Set.of());
  }

  /** Merges the progress of concurrent readers. */
  public LogProgress merge(LogProgress other) {
    Map<ReplicaId, Count> both = new HashMap<>(counts);
    other.counts.forEach((writer, count) -> both.merge(writer, count, Count::max));
    return new LogProgress(
        passed.join(other.passed),
        kept.join(other.kept),
        both,
        retired.plus(other.retired.latest()));
  }

  /** Protects an entry from {@link #consume}. */
  public LogProgress keep(Dot dot) {
    return new LogProgress(passed, kept.plus(dot), counts, retired);
  }

  /** Undoes {@link #keep}. */
  public LogProgress release(Dot dot) {
    return new LogProgress(passed, kept.minus(CausalContext.of(dot)), counts, retired);
  }

  /** Returns true if {@link #consume} would remove an entry. */
  public boolean canConsume(AppendLog log) {
    return !entries(log, passed.minus(kept), 1).isEmpty();
  }

  /** Removes entries that were read and are not kept: at most {@code max}, and fewer if they are heavy. */
  public Mutation<AppendLog> consume(AppendLog log, ReplicaId replica, int max) {
    return log.removeCells(replica, entries(log, passed.minus(kept), max));
  }

  private static List<Live<Cell>> entries(AppendLog log, CausalContext dots, int max) {
    List<Live<Cell>> entries = new ArrayList<>();
    long weight = 0;
    for (DotRange range : dots.ranges()) {
      for (var cells = log.store().dots().within(range);
          entries.size() < max && weight < MAX_CONSUMED_WEIGHT && cells.hasNext(); ) {
        Live<Cell> cell = cells.next();
        if (AppendLog.isEntry(cell)) {
          entries.add(cell);
          weight += cell.weight();
        }
      }
    }
    return entries;
  }
}
