package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The progress of a reader that keeps no state in its {@link AppendLog}. It refers to dots, so it is valid on every replica, and finds entries that arrive late. Its size depends
 * only on the number of writers and of kept entries. It is internal, and serves triggers.
 *
 * @param passed the dots that need not be read
 * @param kept the passed dots whose entries {@link #consume} leaves in the log
 */
public record LogProgress(CausalContext passed, CausalContext kept, Map<ReplicaId, Count> counts) {
  public static final LogProgress NONE =
      new LogProgress(CausalContext.empty(), CausalContext.empty(), Map.of());

  /** Up to this many writers stay although the log lacks them, because the replica may only be behind. */
  private static final int MAX_UNKNOWN_WRITERS = 64;

  /**
   * The appends of one writer that were read or found missing.
   *
   * @param run the sequence number of the writer's first entry since the log was last deleted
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
    AppendRun.allOf(log)
        .forEach((writer, run) -> counts.put(
            writer,
            new Count(
                run.dots().first(),
                run.total()
                    - entries(log, CausalContext.of(run.dots()), Integer.MAX_VALUE)
                        .size())));
    return new LogProgress(CausalContext.empty(), CausalContext.empty(), counts);
  }

  /** Returns the progress that neither reads nor consumes the present entries. */
  public static LogProgress atEnd(AppendLog log) {
    Map<ReplicaId, Count> counts = new HashMap<>();
    AppendRun.allOf(log)
        .forEach((writer, run) -> counts.put(writer, new Count(run.dots().first(), run.total())));
    return new LogProgress(log.context(), log.context(), counts);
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
    return new LogRead(log, withoutFormerWriters(log), skipped).take(maxItems, maxWeight);
  }

  /** A log that is deleted or expires again and again has new writers each time. */
  private LogProgress withoutFormerWriters(AppendLog log) {
    if (passed.replicas().size() <= log.context().replicas().size() + MAX_UNKNOWN_WRITERS) {
      return this;
    }
    Set<ReplicaId> former = new HashSet<>(passed.replicas());
    log.context().replicas().forEach(former::remove);
    Map<ReplicaId, Count> rest = new HashMap<>(counts);
    rest.keySet().removeAll(former);
    return new LogProgress(passed.without(former), kept.without(former), rest);
  }

  /** Merges the progress of concurrent readers. */
  public LogProgress merge(LogProgress other) {
    Map<ReplicaId, Count> both = new HashMap<>(counts);
    other.counts.forEach((writer, count) -> both.merge(writer, count, Count::max));
    return new LogProgress(passed.join(other.passed), kept.join(other.kept), both);
  }

  /** Protects an entry from {@link #consume}. */
  public LogProgress keep(Dot dot) {
    return new LogProgress(passed, kept.plus(dot), counts);
  }

  /** Undoes {@link #keep}. */
  public LogProgress release(Dot dot) {
    return new LogProgress(passed, kept.minus(CausalContext.of(dot)), counts);
  }

  /** Returns true if {@link #consume} would remove an entry. */
  public boolean canConsume(AppendLog log) {
    return !entries(log, passed.minus(kept), 1).isEmpty();
  }

  /** Removes entries that were read and are not kept. */
  public Mutation<AppendLog> consume(AppendLog log, ReplicaId replica, int max) {
    return log.removeCells(replica, entries(log, passed.minus(kept), max));
  }

  private static List<Live<Cell>> entries(AppendLog log, CausalContext dots, int max) {
    List<Live<Cell>> entries = new ArrayList<>();
    for (DotRange range : dots.ranges()) {
      for (var cells = log.store().dots().within(range);
          entries.size() < max && cells.hasNext(); ) {
        Live<Cell> cell = cells.next();
        if (AppendLog.isEntry(cell)) {
          entries.add(cell);
        }
      }
    }
    return entries;
  }
}
