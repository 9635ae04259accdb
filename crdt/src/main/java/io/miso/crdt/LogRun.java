package io.miso.crdt;

import java.util.List;

/**
 * Adjacent entries of an {@link AppendLog}, from the first to the last, inclusive. Entries can share an id, so each bound also has an index among the
 * entries with its id, which starts at 0.
 */
public record LogRun(LogId first, int firstIndex, LogId last, int lastIndex) {

  /** Returns true if no run ends before it starts, and each starts after the end of the previous one. */
  public static boolean ascend(List<LogRun> runs) {
    LogRun previous = null;
    for (LogRun run : runs) {
      if (run.endsBefore(run.first, run.firstIndex)
          || (previous != null && !previous.endsBefore(run.first, run.firstIndex))) {
        return false;
      }
      previous = run;
    }
    return true;
  }

  /** Returns true if the entry with this id and index comes before the run. */
  boolean startsAfter(LogId id, int index) {
    return first.isAfter(id) || (first.equals(id) && firstIndex > index);
  }

  /** Returns true if the entry with this id and index comes after the run. */
  boolean endsBefore(LogId id, int index) {
    return id.isAfter(last) || (last.equals(id) && lastIndex < index);
  }
}
