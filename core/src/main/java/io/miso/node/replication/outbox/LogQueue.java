package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The log entries that one peer has not acknowledged, by position. The peer has every entry before the
 * first of them. Entries are shared between peers, so the queue has no state per CRDT.
 */
public final class LogQueue {

  /**
   * An entry in the queue.
   *
   * @param again true if it was sent before
   */
  public record Queued(long position, LogEntry entry, boolean again) {}

  private final TreeMap<Long, Queued> unacknowledged = new TreeMap<>();
  private final TreeMap<Long, Queued> unsent = new TreeMap<>();
  private long lastPosition;
  private long unsentBytes;

  /** Appends an entry, and returns its position. */
  long append(LogEntry entry) {
    enqueue(new Queued(++lastPosition, entry, false));
    return lastPosition;
  }

  long lastPosition() {
    return lastPosition;
  }

  /** Returns true if the entry was acknowledged or removed. */
  public boolean isSettled(long position) {
    return !unacknowledged.containsKey(position);
  }

  @Nullable
  Queued firstUnsent() {
    return unsent.isEmpty() ? null : unsent.firstEntry().getValue();
  }

  void sent(long position) {
    Queued sent = unsent.remove(position);
    unsentBytes -= sent == null ? 0 : countedBytes(sent);
    assert unsent.isEmpty() ? unsentBytes == 0 : unsentBytes >= 0
        : "wrong size of the unsent entries";
  }

  /** Queues a sent entry again, unless it is settled. */
  void requeue(long position) {
    Queued sent = unacknowledged.get(position);
    if (sent != null) {
      enqueue(new Queued(position, sent.entry(), true));
    }
  }

  /** Adds an unsent entry, or replaces the one at its position. */
  void enqueue(Queued queued) {
    sent(queued.position());
    unacknowledged.put(queued.position(), queued);
    unsent.put(queued.position(), queued);
    unsentBytes += countedBytes(queued);
  }

  private static long countedBytes(Queued queued) {
    return queued.entry().isBulk() ? 0 : queued.entry().heapBytes();
  }

  /** Returns null if the entry is settled already. */
  @Nullable
  Queued remove(long position) {
    sent(position);
    return unacknowledged.remove(position);
  }

  /** Returns the heap of the unsent entries, apart from the ranges of scans, which have their own bound. */
  long unsentBytes() {
    return unsentBytes;
  }

  /** Returns a copy, in the order of positions. */
  List<Queued> unsent() {
    return List.copyOf(unsent.values());
  }

  /** Returns a view, in the order of positions. */
  Collection<Queued> unacknowledged() {
    return unacknowledged.values();
  }

  /** Returns the positions of the unacknowledged entries that have a record for one of the keys. */
  List<Long> positionsWith(Predicate<CrdtKey> keys) {
    return unacknowledged.values().stream()
        .filter(queued -> queued.entry().keys().stream().anyMatch(keys))
        .map(Queued::position)
        .toList();
  }

  Stream<CrdtKey> keys() {
    return unacknowledged.values().stream().flatMap(queued -> queued.entry().keys().stream());
  }
}
