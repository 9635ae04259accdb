package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The functions that one peer needs a bulk transfer of: its queue overflowed, or anti-entropy found that
 * it lacks much. While a gap is open, an acknowledged version says nothing about later local changes.
 */
public final class Gaps {

  /** A gap's generation changes with each overflow, because a running transfer may have passed the dropped keys. */
  private final Map<String, Long> gaps = new LinkedHashMap<>();

  /** The first dropped change of each function, which stands for all. */
  private final Map<String, Map.Entry<CrdtKey, Long>> oldest = new LinkedHashMap<>();

  private final Map<String, Long> droppedRecords = new LinkedHashMap<>();

  private long generations;

  /** Requests a bulk transfer. One that is running is repeated. */
  public void open(String function) {
    gaps.put(function, ++generations);
  }

  void dropped(LogEntry entry) {
    open(entry.function());
    droppedRecords.merge(entry.function(), (long) entry.size(), Long::sum);
    oldest.putIfAbsent(entry.function(), Map.entry(entry.key(0), entry.oldestMs()));
  }

  public boolean has(String function) {
    return gaps.containsKey(function);
  }

  public Set<String> functions() {
    return gaps.keySet();
  }

  /** Returns the number to pass to {@link #close} after a transfer that starts now. */
  public long generation(String function) {
    return gaps.getOrDefault(function, 0L);
  }

  /**
   * Returns an upper bound on the number of CRDTs whose changes were dropped.
   *
   * @param sizes returns the number of a function's replicas
   */
  public long droppedCrdts(ToLongFunction<String> sizes) {
    return droppedRecords.entrySet().stream()
        .mapToLong(each -> Math.min(each.getValue(), sizes.applyAsLong(each.getKey())))
        .sum();
  }

  /** Closes the gap. If entries were dropped after the transfer had started, it stays open, and the other functions go first. */
  public void close(String function, long generation) {
    if (generation(function) == generation) {
      discard(function::equals);
    } else if (has(function)) {
      long latest = generation(function);
      gaps.remove(function);
      gaps.put(function, latest);
    }
  }

  /** Forgets the gaps of functions that the peer no longer wants. */
  public void discard(Predicate<String> functions) {
    gaps.keySet().removeIf(functions);
    oldest.keySet().removeIf(functions);
    droppedRecords.keySet().removeIf(functions);
  }

  /** Returns one dropped change per function, and its time. */
  Stream<Map.Entry<CrdtKey, Long>> oldestChanges() {
    return oldest.values().stream();
  }
}
