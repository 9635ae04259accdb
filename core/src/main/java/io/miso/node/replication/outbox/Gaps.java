package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The functions that one peer needs a bulk transfer of: its queue overflowed, or anti-entropy found that
 * it lacks much. While a gap is open, an acknowledged version says nothing about later local changes.
 */
public final class Gaps {

  /** Anti-entropy leaves its repairs to an open gap, so a gap that stays open needs a whole transfer now and then. */
  private static final int MAX_PARTIAL_TRANSFERS = 7;

  private static final class Gap {
    /** Changes with each overflow, because a running transfer may have passed the dropped keys. */
    private long generation;

    /** A complete transfer has replaced the changes that were dropped up to this generation. */
    private long repairedGeneration;

    /** The keys whose changes were dropped since the latest transfer began; null if there are none. */
    private @Nullable KeyFilter dropped;

    /** True if the peer may lack more than {@link #dropped}. */
    private boolean needsAll;

    private boolean isTransferring;
    private int partialTransfers;
  }

  private final Map<String, Gap> gaps = new LinkedHashMap<>();

  /** The first dropped change of each function, which stands for all. */
  private final Map<String, Map.Entry<CrdtKey, Long>> oldest = new LinkedHashMap<>();

  private final Map<String, Long> droppedRecords = new LinkedHashMap<>();

  private long generations;

  /** Requests a bulk transfer of the whole function. One that is running is repeated. */
  public void open(String function) {
    renew(function).needsAll = true;
  }

  private Gap renew(String function) {
    Gap gap = gaps.get(function);
    if (gap == null) {
      gap = new Gap();
      gap.repairedGeneration = generations;
      gaps.put(function, gap);
    }
    gap.generation = ++generations;
    return gap;
  }

  /** @param replicas the number of the function's replicas */
  void dropped(LogEntry entry, long replicas) {
    Gap gap = renew(entry.function());
    if (gap.dropped == null) {
      gap.dropped = new KeyFilter(replicas);
    }
    entry.keys().forEach(gap.dropped::add);
    droppedRecords.merge(entry.function(), (long) entry.size(), Long::sum);
    oldest.putIfAbsent(entry.function(), Map.entry(entry.key(0), entry.oldestMs()));
  }

  /** Notes that changes of any replica of the function may be dropped without a call of {@link #dropped}. */
  void droppedAll(String function) {
    open(function);
    droppedRecords.put(function, (long) Integer.MAX_VALUE);
  }

  public boolean has(String function) {
    return gaps.containsKey(function);
  }

  public Set<String> functions() {
    return gaps.keySet();
  }

  /** Returns the number to pass to {@link #close} after a transfer that starts now. */
  public long generation(String function) {
    Gap gap = gaps.get(function);
    return gap == null ? 0 : gap.generation;
  }

  /**
   * Notes that a transfer starts. Returns a test for the keys that it has to send, or nothing if it has to send all.
   *
   * @param isCovered true if the peer lacks no local change but those that are queued or were dropped
   */
  public Optional<Predicate<CrdtKey>> beginTransfer(String function, boolean isCovered) {
    Gap gap = gaps.get(function);
    if (gap == null) {
      return Optional.empty();
    }
    // A cancelled transfer has taken its keys with it.
    boolean isPartial = isCovered
        && !gap.needsAll
        && !gap.isTransferring
        && gap.partialTransfers < MAX_PARTIAL_TRANSFERS;
    KeyFilter keys = isPartial ? gap.dropped : null;
    gap.partialTransfers = isPartial ? gap.partialTransfers + 1 : 0;
    gap.dropped = null;
    gap.needsAll = false;
    gap.isTransferring = true;
    return keys == null ? Optional.empty() : Optional.of(keys::mayContain);
  }

  /** Returns true if the changes that were dropped up to a generation still wait for a transfer. */
  public boolean lacks(String function, long generation) {
    Gap gap = gaps.get(function);
    return gap != null && gap.repairedGeneration < generation;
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
    Gap gap = gaps.remove(function);
    if (gap == null || gap.generation == generation) {
      discard(function::equals);
    } else {
      gap.repairedGeneration = Math.max(gap.repairedGeneration, generation);
      gap.isTransferring = false;
      gaps.put(function, gap);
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
