package io.miso.node.replication.outbox;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogRecord;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Joins the records of one function by key. Keys that a transaction has changed together form a group, which becomes one transaction. Pure. */
final class Compaction {
  /** One key's joined records, and a node of a union-find forest. The root of a group is its oldest member. */
  private static final class Joined {
    private final int index;
    private final long position;
    private LogRecord record;
    private Joined parent = this;

    private Joined(int index, long position, LogRecord record) {
      this.index = index;
      this.position = position;
      this.record = record;
    }

    private Joined root() {
      Joined node = this;
      while (node.parent.index != node.index) {
        node.parent = node.parent.parent;
        node = node.parent;
      }
      return node;
    }

    private void groupWith(Joined other) {
      Joined one = root();
      Joined another = other.root();
      Joined oldest = one.index < another.index ? one : another;
      one.parent = oldest;
      another.parent = oldest;
    }
  }

  private final Map<CrdtKey, Joined> byKey = new LinkedHashMap<>();

  /** Adds the records of the next entry. */
  void add(long position, List<LogRecord> records) {
    Joined previous = null;
    for (LogRecord record : records) {
      Joined joined = byKey.get(record.key());
      if (joined == null) {
        joined = new Joined(byKey.size(), position, record);
        byKey.put(record.key(), joined);
      } else {
        joined.record = join(joined.record, record);
      }
      if (previous != null
          && record.joinsPrevious()
          && previous.record.key().object().equals(record.key().object())) {
        joined.groupWith(previous);
      }
      previous = joined;
    }
  }

  /** Returns one record per key, group by group, in the order of their first changes. */
  List<LogRecord> records() {
    return byKey.values().stream()
        .sorted(Comparator.comparingInt(each -> each.root().index))
        .map(each -> new LogRecord(
            each.record.key(),
            each.record.kind().isPart() ? LogRecord.Kind.DELTA : each.record.kind(),
            each.record.delta(),
            each.root().index != each.index))
        .toList();
  }

  /** Returns the position of the first change in a key's group. */
  long position(CrdtKey key) {
    return requireNonNull(byKey.get(key)).root().position;
  }

  private static LogRecord join(LogRecord earlier, LogRecord later) {
    Delta first = earlier.delta();
    Delta second = later.delta();
    Crdt<?> state = Crdt.join(first.state(), second.state());
    long sinceMs = Math.min(first.sinceMs(), second.sinceMs());
    return later.kind() == LogRecord.Kind.TOMBSTONE && state.equals(second.state())
        ? new LogRecord(
            later.key(), later.kind(), new Delta(state, sinceMs, second.versions()), false)
        : new LogRecord(
            later.key(),
            LogRecord.Kind.DELTA,
            new Delta(state, sinceMs, join(first.versions(), second.versions())),
            false);
  }

  /** Keeps the versions of a replica that may have been dropped since, so that {@link LogReview} finds the record outdated. */
  private static Versions join(Versions earlier, Versions later) {
    if (!earlier.areOfOneCopy(later)) {
      return earlier;
    }
    Versions both = earlier.and(later);
    if (both.isKnown() || !earlier.isKnown()) {
      return both.isKnown() ? both : later;
    }
    // After a gap the join is no whole state, but still belongs to this replica.
    return later.isKnown() ? later : new Versions(Math.max(1, earlier.from()), earlier.to());
  }
}
