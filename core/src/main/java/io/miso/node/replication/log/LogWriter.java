package io.miso.node.replication.log;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Cuts the records of one function into entries. The records of a transaction stay in one entry. */
public final class LogWriter {

  private LogWriter() {}

  /**
   * Encodes records.
   *
   * @param tooLarge receives the deltas of each transaction that is heavier than an entry may be
   */
  public static void write(
      String function,
      List<LogRecord> records,
      long maxWeight,
      Consumer<LogEntry> entries,
      Consumer<Map<CrdtKey, Delta>> tooLarge) {
    List<LogRecord> entry = new ArrayList<>();
    long entryWeight = 0;
    for (int from = 0, to; from < records.size(); from = to) {
      to = endOfTransaction(records, from);
      long weight = 0;
      for (int i = from; i < to; i++) {
        weight += records.get(i).weight();
      }
      boolean fits =
          entryWeight + weight <= maxWeight && entry.size() + to - from <= LogEntry.MAX_RECORDS;
      if (!fits && !entry.isEmpty()) {
        entries.accept(LogEntry.of(function, entry));
        entry.clear();
        entryWeight = 0;
      }
      if (weight > maxWeight) {
        tooLarge.accept(deltas(records.subList(from, to)));
      } else {
        for (int i = from; i < to; i++) {
          entry.add(records.get(i));
        }
        entryWeight += weight;
      }
    }
    if (!entry.isEmpty()) {
      entries.accept(LogEntry.of(function, entry));
    }
  }

  /** Visits the deltas of records, those of one transaction together. */
  public static void forEachTransaction(
      List<LogRecord> records, Consumer<Map<CrdtKey, Delta>> visitor) {
    for (int from = 0, to; from < records.size(); from = to) {
      to = endOfTransaction(records, from);
      visitor.accept(deltas(records.subList(from, to)));
    }
  }

  private static int endOfTransaction(List<LogRecord> records, int from) {
    int to = from + 1;
    while (to < records.size() && records.get(to).joinsPrevious()) {
      to++;
    }
    return to;
  }

  private static Map<CrdtKey, Delta> deltas(List<LogRecord> records) {
    Map<CrdtKey, Delta> deltas = new LinkedHashMap<>();
    records.forEach(record -> deltas.put(record.key(), record.delta()));
    return deltas;
  }
}
