package io.miso.crdt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store and a {@link CellLog} of later writes, which successive {@link BufferedCells} share. Thread-safe. */
final class CellBuffer {

  private static final int MIN_CAPACITY = 256;

  /** A log that starts with this many keys is not compacted again. */
  private static final int MAX_COMPACTED_KEYS = CellLog.MAX_CAPACITY / 4;

  /** The last log is merged in steps of twice this many entries, so that no single write pays for all. */
  private static final int MERGE_STEP = 2_048;

  /** The base with the first {@code length} entries of the log. */
  private record Merged(int length, Cells cells) {}

  /** The digest of the base with the first {@code length} entries. */
  private record Digest(int length, long sum) {}

  final Cells base;
  final CellLog log;

  /** True if the buffering ends when the log is full. */
  private final boolean isLast;

  private volatile Merged merged;
  private volatile Digest digest;
  private volatile boolean isRead;

  CellBuffer(Cells base) {
    this(base, new CellLog(MIN_CAPACITY), false);
  }

  private CellBuffer(Cells base, CellLog log, boolean isLast) {
    this.base = base;
    this.log = log;
    this.isLast = isLast;
    this.merged = new Merged(0, base);
    this.digest = new Digest(0, base.digest());
  }

  /** Returns true if a query has needed the tries. Further buffering would then only postpone the same work. */
  boolean isRead() {
    return isRead;
  }

  /** Like {@link #merge}, and ends the buffering. */
  Cells read(int length) {
    Cells cells = merge(length);
    isRead = true;
    return cells;
  }

  /** Returns the base with a prefix of the log. It continues from the previous merge if it can. */
  private Cells merge(int length) {
    Merged last = merged;
    Merged start = last.length() <= length ? last : new Merged(0, base);
    if (start.length() == length) {
      return start.cells();
    }
    Cells cells = start.cells().withSlots(log.slots(start.length(), length));
    if (length > merged.length()) {
      merged = new Merged(length, cells);
    }
    return cells;
  }

  /** Returns the dots of the base with a prefix of the log. They share their structure with the previous merge. */
  Dots<Live<Cell>> dots(int length) {
    Merged last = merged;
    return last.cells().dots().replaceAll(lost(last.length(), length), lost(length, last.length()));
  }

  /** Returns the digest of the base with a prefix of the log. It continues from the previous digest. */
  long digest(int length) {
    Digest last = digest;
    long sum = last.sum() - sum(lost(last.length(), length)) + sum(lost(length, last.length()));
    digest = new Digest(length, sum);
    return sum;
  }

  /** Returns the cells that are live at one length of the log, but not at another, which may be shorter or longer. */
  private List<Live<Cell>> lost(int from, int to) {
    return from <= to ? log.removed(from, to) : log.added(to, from);
  }

  private static long sum(List<Live<Cell>> cells) {
    return cells.stream().mapToLong(Live::sum).sum();
  }

  /** Does the share of the final merge that is due at this length. */
  void mergeAhead(int length) {
    if (isLast && length % MERGE_STEP == 0) {
      int remaining = log.capacity() - length;
      var unused = merge(Math.max(merged.length(), length - remaining));
    }
  }

  /** A buffer without replaced entries, and the length of its log. */
  record Compacted(CellBuffer buffer, int length) {}

  /** Returns an equivalent buffer whose log is at most half full, or null if the log has too many keys. */
  @Nullable
  Compacted compacted() {
    if (isLast) {
      return null;
    }
    int keys = log.keyCount();
    int capacity = Math.max(MIN_CAPACITY, 2 * keys);
    CellLog copy = log.compacted(capacity);
    return copy == null
        ? null
        : new Compacted(new CellBuffer(base, copy, keys >= MAX_COMPACTED_KEYS), keys);
  }
}
