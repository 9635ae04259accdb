package io.miso.crdt;

import java.util.Comparator;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries that a {@link LogCursor} has not passed, in the order of their ids. It merges the ranges of dots, because the ids of one
 * replica's live entries ascend with their dots.
 */
final class UnreadEntries {
  /** The first unread entry of a range of dots, and the range from that entry on. */
  private record Head(AppendLog.Entry entry, DotRange rest) {}

  private final AppendLog log;
  private final LogId floor;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing((Head head) -> head.entry().id())
          .thenComparing(head -> head.rest().replica()));

  UnreadEntries(AppendLog log, CausalContext passed, LogId floor) {
    this.log = log;
    this.floor = floor;
    for (DotRange range : log.context().minus(passed).ranges()) {
      addHead(range.replica(), range.first(), range.last());
    }
  }

  /** Removes and visits the next entries, but none above an id. Returns their number. */
  int take(int max, LogId highest, Consumer<AppendLog.Entry> visitor) {
    int taken = 0;
    while (taken < max && !heads.isEmpty() && !heads.element().entry().id().isAfter(highest)) {
      Head head = heads.remove();
      visitor.accept(head.entry());
      taken++;
      DotRange rest = head.rest();
      if (rest.first() < rest.last()) {
        addHead(rest.replica(), rest.first() + 1, rest.last());
      }
    }
    return taken;
  }

  /** Returns the dots of the log that come before the remaining entries. */
  CausalContext passed() {
    return log.context()
        .minus(CausalContext.ofRanges(heads.stream().map(Head::rest).toList()));
  }

  /** Finds a range's first entry above the floor. That is usually its first entry; otherwise this bisects the range. */
  private void addHead(ReplicaId replica, long first, long last) {
    Head found = null;
    long low = first;
    long high = last;
    for (long probe = low; low <= high; probe = (low + high) >>> 1) {
      Head head = firstEntry(new DotRange(replica, probe, high), last);
      if (head == null || head.entry().id().isAfter(floor)) {
        found = head == null ? found : head;
        high = probe - 1;
      } else if (head.rest().first() == high) {
        break;
      } else {
        low = head.rest().first() + 1;
      }
    }
    if (found != null) {
      heads.add(found);
    }
  }

  private @Nullable Head firstEntry(DotRange searched, long last) {
    for (Iterator<Live<Cell>> cells = log.store().dots().within(searched); cells.hasNext(); ) {
      Live<Cell> cell = cells.next();
      LogKey key = cell.write().key() instanceof ByteValue entry ? LogKey.decode(entry) : null;
      if (key != null) {
        return new Head(
            new AppendLog.Entry(key.id(), cell.write().value()),
            new DotRange(searched.replica(), cell.dot().sequence(), last));
      }
    }
    return null;
  }
}
