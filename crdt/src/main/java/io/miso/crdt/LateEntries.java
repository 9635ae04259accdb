package io.miso.crdt;

import io.miso.crdt.LogIndex.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Translates the unread entries up to the last read id of a group between dots and {@linkplain LogRun runs}. A copy of a log has the same ids but other dots,
 * so only runs can carry a group's progress to it.
 */
final class LateEntries {
  /** An entry, with its index among the entries that have its id. */
  private record Place(LogId id, int index, Dot dot) {}

  private LateEntries() {}

  /**
   * Returns the first runs of unread entries up to the cursor's last id.
   *
   * @param from the id of the first unread entry
   */
  static List<LogRun> runs(AppendLog log, LogCursor cursor, LogId from, int max) {
    List<LogRun> runs = new ArrayList<>();
    Place start = null;
    for (Place place : places(log, from, cursor.last(), false)) {
      if (cursor.passed().contains(place.dot())) {
        start = null;
        continue;
      }
      if (start != null) {
        runs.remove(runs.size() - 1);
      } else if (runs.size() == max) {
        break;
      } else {
        start = place;
      }
      runs.add(new LogRun(start.id(), start.index(), place.id(), place.index()));
    }
    return runs;
  }

  /** Returns the dots of a log, except for those of the entries in ascending runs and above an id. The result has a few ranges for each run. */
  static CausalContext passed(AppendLog log, List<LogRun> runs, LogId last) {
    List<DotRange> unread = new ArrayList<>();
    // A range can grow until its replica has a read entry, because the ids of one replica's entries
    // ascend with their dots.
    Map<ReplicaId, DotRange> growing = new HashMap<>();
    int next = 0;
    for (Place place : places(log, LogId.MIN, LogId.MAX, true)) {
      while (next < runs.size() && runs.get(next).endsBefore(place.id(), place.index())) {
        next++;
      }
      Dot dot = place.dot();
      DotRange range = growing.remove(dot.replica());
      if (place.id().isAfter(last)
          || (next < runs.size() && !runs.get(next).startsAfter(place.id(), place.index()))) {
        long first = range == null ? dot.sequence() : range.first();
        growing.put(dot.replica(), new DotRange(dot.replica(), first, dot.sequence()));
      } else if (range != null) {
        unread.add(range);
      }
    }
    unread.addAll(growing.values());
    return log.context().minus(CausalContext.ofRanges(unread));
  }

  /** @param isAppendOrder true to order the entries with one id as they were appended, and not as the log lists them */
  private static Iterable<Place> places(
      AppendLog log, LogId first, LogId last, boolean isAppendOrder) {
    List<Row> rows = log.index().between(LogKey.entry(first), LogKey.entry(last));
    return () -> new Concatenation<>(
        IntStream.range(0, rows.size()).iterator(),
        start -> placesOfId(rows, start, isAppendOrder).iterator());
  }

  /** Returns the entries with the id of a row, or nothing unless that row is the first of them. */
  private static List<Place> placesOfId(List<Row> rows, int start, boolean isAppendOrder) {
    LogId id = rows.get(start).key().id();
    if (start > 0 && rows.get(start - 1).key().id().equals(id)) {
      return List.of();
    }
    List<Dot> dots = new ArrayList<>(1);
    for (int at = start; at < rows.size() && rows.get(at).key().id().equals(id); at++) {
      Row row = rows.get(at);
      dots.add(row.index().dots(row.rank()).get(0));
    }
    if (isAppendOrder) {
      dots.sort(Comparator.comparing(Dot::replica).thenComparingLong(Dot::sequence));
    }
    return new LazyList<>(dots.size(), index -> new Place(id, index, dots.get(index)));
  }
}
