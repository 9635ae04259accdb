package io.miso.crdt;

import io.miso.crdt.page.ByteWriter;
import java.util.List;

/** The keys with expiry cells in the secondary index of {@link Cells}, by their {@link SlotExpiry#dueMs}. */
record SlotSchedule(TableIndex<Cell> index) {
  static byte[] sortKey(Slot slot) {
    return SortKeys.write(start(SlotExpiry.of(slot).dueMs()), slot.name()).toArray();
  }

  private static ByteWriter start(long dueMs) {
    return new ByteWriter(32).putByte(SortKeys.EXPIRY).putFixed(dueMs, Long.BYTES);
  }

  /** Returns the earliest expiry after a time, or {@link Deadlines#NEVER}. */
  long firstAfter(long timeMs) {
    int rank = rankAfter(timeMs);
    return rank == index.size()
        ? Deadlines.NEVER
        : SlotExpiry.of(Slot.of(index.lives(rank))).dueMs();
  }

  /** Returns a view of the keys that are due by a time, the earliest first. */
  List<Value> dueBy(long timeMs) {
    return dueBetween(Long.MIN_VALUE, timeMs);
  }

  /** Returns a view of the keys that have expired at only one of two times. */
  List<Value> dueBetween(long oneMs, long otherMs) {
    return index
        .keys()
        .subList(rankAfter(Math.min(oneMs, otherMs)), rankAfter(Math.max(oneMs, otherMs)));
  }

  /** Returns a view of all keys, including those whose expiry was removed. */
  List<Value> all() {
    return index.keys().subList(index.sectionStart(SortKeys.EXPIRY), index.size());
  }

  /** Expiries are the last section of the index. */
  private int rankAfter(long timeMs) {
    return index.rank(start(Math.max(0, Math.min(timeMs, Deadlines.NEVER - 1) + 1))
        .toArray());
  }
}
