package io.miso.node.replication.log;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Cuts the records of one function into entries. Adjacent records of one object stay in one entry if they fit, and otherwise those of each transaction. */
public final class LogWriter {
  private final String function;
  private final long maxWeight;
  private final Consumer<LogEntry> entries;
  private final List<LogRecord> entry = new ArrayList<>();
  private long entryWeight;

  private LogWriter(String function, long maxWeight, Consumer<LogEntry> entries) {
    this.function = function;
    this.maxWeight = maxWeight;
    this.entries = entries;
  }

  /**
   * Encodes records.
   *
   * @param tooLarge receives the deltas of each transaction that is larger than an entry may be
   */
  public static void write(
      String function,
      List<LogRecord> records,
      long maxWeight,
      Consumer<LogEntry> entries,
      Consumer<Map<CrdtKey, Delta>> tooLarge) {
    LogWriter writer = new LogWriter(function, maxWeight, entries);
    forEachRun(records, LogWriter::areOfOneObject, ofObject -> {
      if (!writer.tryAdd(ofObject)) {
        forEachRun(ofObject, LogWriter::areOfOneTransaction, transaction -> {
          if (!writer.tryAdd(transaction)) {
            writer.finishEntry();
            tooLarge.accept(deltas(transaction));
          }
        });
      }
    });
    writer.finishEntry();
  }

  /** Adds records to one entry. Returns false if they are too large for that. */
  private boolean tryAdd(List<LogRecord> records) {
    long weight = 0;
    for (int i = 0; i < records.size(); i++) {
      weight += records.get(i).weight();
    }
    if (weight > maxWeight || records.size() > LogEntry.MAX_ATOMIC_RECORDS) {
      return false;
    }
    if (entryWeight + weight > LogEntry.maxWeight(maxWeight)
        || entry.size() + records.size() > LogEntry.MAX_RECORDS) {
      finishEntry();
    }
    entry.addAll(records);
    entryWeight += weight;
    return true;
  }

  private void finishEntry() {
    if (!entry.isEmpty()) {
      entries.accept(LogEntry.of(function, entry));
      entry.clear();
      entryWeight = 0;
    }
  }

  /** Visits the deltas of records, those of one transaction together. */
  public static void forEachTransaction(
      List<LogRecord> records, Consumer<Map<CrdtKey, Delta>> visitor) {
    forEachRun(records, LogWriter::areOfOneTransaction, run -> visitor.accept(deltas(run)));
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

  private static boolean areOfOneTransaction(LogRecord previous, LogRecord next) {
    return next.joinsPrevious() && areOfOneObject(previous, next);
  }

  private static Map<CrdtKey, Delta> deltas(List<LogRecord> records) {
    Map<CrdtKey, Delta> deltas = new LinkedHashMap<>();
    records.forEach(record -> deltas.put(record.key(), record.delta()));
    return deltas;
  }
}
