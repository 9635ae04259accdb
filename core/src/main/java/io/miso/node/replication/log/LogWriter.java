package io.miso.node.replication.log;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Cuts the records of one function into entries. Adjacent records of one object stay in one entry if they fit, and otherwise those of each transaction. A
 * transaction that exceeds its limit takes several entries, and a delta that exceeds a batch is then split into {@link Parts}.
 */
public final class LogWriter {
  private final String function;
  private final long batchBytes;
  private final long transactionBytes;
  private final List<LogEntry> entries = new ArrayList<>();
  private final List<LogRecord> entry = new ArrayList<>();
  private long entryWeight;

  private LogWriter(String function, long batchBytes, long transactionBytes) {
    this.function = function;
    this.batchBytes = batchBytes;
    this.transactionBytes = transactionBytes;
  }

  /** Encodes records. Only an entry with a single value that cannot be split is larger than a batch. */
  public static List<LogEntry> write(String function, List<LogRecord> records, long batchBytes) {
    return write(function, records, batchBytes, batchBytes);
  }

  /** Like the method above, but a transaction on several CRDTs stays in one entry up to a larger size. */
  public static List<LogEntry> write(
      String function, List<LogRecord> records, long batchBytes, long transactionBytes) {
    LogWriter writer = new LogWriter(function, batchBytes, transactionBytes);
    forEachRun(records, LogWriter::areOfOneObject, writer::addObject);
    writer.finishEntry();
    return writer.entries;
  }

  private void addObject(List<LogRecord> records) {
    if (records.size() > LogEntry.MAX_ATOMIC_RECORDS
        || !tryAdd(records, Math.min(batchBytes, LogEntry.MAX_ATOMIC_WEIGHT))) {
      forEachRun(records, (previous, next) -> next.joinsPrevious(), this::addTransaction);
    }
  }

  private void addTransaction(List<LogRecord> records) {
    boolean mayExceedBatch = records.size() > 1 && records.size() <= LogEntry.MAX_ATOMIC_RECORDS;
    if (tryAdd(records, mayExceedBatch ? transactionBytes : batchBytes)) {
      return;
    }
    List<LogRecord> small =
        records.stream().filter(each -> each.weight() <= batchBytes).toList();
    if (!tryAdd(small, batchBytes)) {
      small.forEach(each -> add(List.of(each), each.weight()));
    }
    records.stream().filter(each -> each.weight() > batchBytes).forEach(this::addInParts);
  }

  private void addInParts(LogRecord record) {
    finishEntry();
    Crdt<?> state = record.delta().state();
    // The size of a part is approximate, and its address comes on top.
    long weight = Math.max(1, LogEntry.maxWeight(batchBytes - batchBytes / 8));
    if (state.isEmpty()) {
      add(List.of(record), record.weight());
    } else if (record.kind() == LogRecord.Kind.DELTA) {
      Parts parts = Parts.of(state, state.context(), weight);
      addParts(record, LogRecord.Kind.PART, parts.writes());
      addParts(record, LogRecord.Kind.REMOVALS, parts.removals());
    } else {
      addParts(record, record.kind(), state.chunks(weight));
    }
  }

  private void addParts(LogRecord whole, LogRecord.Kind kind, Iterator<? extends Crdt<?>> parts) {
    parts.forEachRemaining(part -> {
      Delta delta = new Delta(part, whole.delta().sinceMs(), whole.delta().versions());
      entries.add(LogEntry.of(function, List.of(new LogRecord(whole.key(), kind, delta, false))));
    });
  }

  /** Adds records to one entry. Returns false if they exceed the given weight. */
  private boolean tryAdd(List<LogRecord> records, long maxWeight) {
    long weight = 0;
    for (int i = 0; i < records.size(); i++) {
      weight += records.get(i).weight();
    }
    if (weight <= maxWeight) {
      add(records, weight);
    }
    return weight <= maxWeight;
  }

  private void add(List<LogRecord> records, long weight) {
    if (entryWeight + weight > LogEntry.maxWeight(batchBytes)
        || entry.size() + records.size() > LogEntry.MAX_RECORDS) {
      finishEntry();
    }
    entry.addAll(records);
    entryWeight += weight;
  }

  private void finishEntry() {
    if (!entry.isEmpty()) {
      entries.add(LogEntry.of(function, entry));
      entry.clear();
      entryWeight = 0;
    }
  }

  /** Visits the longest sublists in which each record belongs to the previous one. */
  private static void forEachRun(
      List<LogRecord> records,
      BiPredicate<LogRecord, LogRecord> belongTogether,
      Consumer<List<LogRecord>> visitor) {
    int from = 0;
    for (int to = 1; to <= records.size(); to++) {
      if (to == records.size() || !belongTogether.test(records.get(to - 1), records.get(to))) {
        visitor.accept(records.subList(from, to));
        from = to;
      }
    }
  }

  private static boolean areOfOneObject(LogRecord previous, LogRecord next) {
    return previous.key().object().equals(next.key().object());
  }
}
