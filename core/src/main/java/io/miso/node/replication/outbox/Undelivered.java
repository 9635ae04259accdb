package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks how long local updates have waited for one peer's acknowledgement, whether queued or in
 * flight. Updates that are sent together count as one change, which is as old as the first of them.
 * Pure.
 */
public final class Undelivered {

  /** A change that the peer acknowledged, and the time of its first local update. */
  public record Delivered(String function, CrdtKey key, long sinceMs) {
    public Delivered(CrdtKey key, long sinceMs) {
      this(key.object().function(), key, sinceMs);
    }
  }

  /**
   * An unacknowledged change.
   *
   * @param sinceMs the time of its first local update, or {@link #NEVER} if it has none
   * @param again true if some of it was sent before
   */
  private record Change(long sinceMs, boolean again) {
    private static final long NEVER = Long.MAX_VALUE;
    private static final Change OF_OTHERS = new Change(NEVER, false);

    private Change and(Change other) {
      return new Change(Math.min(sinceMs, other.sinceMs), again || other.again);
    }

    private boolean isLocal() {
      return sinceMs != NEVER;
    }
  }

  private final Map<CrdtKey, Change> waiting = new HashMap<>();
  private final Map<CrdtKey, Change> transferring = new HashMap<>();
  private final Map<Long, Map<CrdtKey, Change>> inFlight = new HashMap<>();

  private final Supplier<Stream<Map.Entry<CrdtKey, Long>>> logged;
  private List<Delivered> delivered = new ArrayList<>();

  /** @param logged returns the oldest changes in unacknowledged or dropped log entries, with their times */
  Undelivered(Supplier<Stream<Map.Entry<CrdtKey, Long>>> logged) {
    this.logged = logged;
  }

  /** Notes that the peer acknowledged a log entry, except for some records. */
  void delivered(LogEntry entry, BitSet refused) {
    for (int i = refused.nextClearBit(0); i < entry.size(); i = refused.nextClearBit(i + 1)) {
      delivered.add(new Delivered(entry.function(), entry.key(i), entry.sinceMs(i)));
    }
  }

  /** Notes that a queued change was sent before, in a log entry. */
  void sentBefore(CrdtKey key) {
    requeue(key, Change.OF_OTHERS, true);
  }

  /** A local update of a CRDT is queued. */
  void queued(CrdtKey key, long sinceMs) {
    waiting.merge(key, new Change(sinceMs, false), Change::and);
  }

  /** Notes that the queued changes of a CRDT were sent in a batch. */
  void shipped(CrdtKey key, long sequence) {
    inFlight.computeIfAbsent(sequence, s -> new HashMap<>()).put(key, takeWaiting(key));
  }

  /** Returns the time of the first local update among the queued changes of a CRDT, if there is one. */
  OptionalLong sinceMs(CrdtKey key) {
    Change change = waiting.get(key);
    return change == null || !change.isLocal()
        ? OptionalLong.empty()
        : OptionalLong.of(change.sinceMs());
  }

  /** Notes that there is nothing to send for a CRDT after all. */
  void settled(CrdtKey key) {
    waiting.remove(key);
  }

  /** Notes that the queued changes of a CRDT are being sent in parts. */
  void transferring(CrdtKey key) {
    transferring.merge(key, takeWaiting(key), Change::and);
  }

  /** Notes that the peer has all parts. */
  void transferred(CrdtKey key) {
    Change change = transferring.remove(key);
    if (change != null) {
      deliver(key, change);
    }
  }

  /** Notes that a transfer in parts was cancelled. */
  void transferEnded(CrdtKey key) {
    transferring.remove(key);
  }

  /**
   * Notes that a transfer in parts was queued again.
   *
   * @param sent true if any part was sent
   */
  void transferRequeued(CrdtKey key, boolean sent) {
    Change change = transferring.remove(key);
    if (change != null) {
      requeue(key, change, sent);
    }
  }

  /** Notes that the contents of an unacknowledged batch were queued again. */
  void requeued(long sequence) {
    remove(sequence).forEach((key, change) -> requeue(key, change, true));
  }

  void acknowledged(long sequence) {
    remove(sequence).forEach(this::deliver);
  }

  /** Notes that the peer rejected an item of a batch. */
  void refused(CrdtKey key, long sequence) {
    inFlight.getOrDefault(sequence, new HashMap<>()).remove(key);
  }

  /** Notes that a batch will never be sent. */
  void abandoned(long sequence) {
    inFlight.remove(sequence);
  }

  /** Stops tracking the matching CRDTs, which are no longer sent. */
  void drop(Predicate<CrdtKey> matches) {
    waiting.keySet().removeIf(matches);
    transferring.keySet().removeIf(matches);
    inFlight.values().forEach(changes -> changes.keySet().removeIf(matches));
  }

  /** Returns true if some of an item in flight was sent before. For parts, this is approximate. */
  public boolean isAgain(long sequence, Item item) {
    Map<CrdtKey, Change> changes =
        item.kind().isPart() ? transferring : inFlight.getOrDefault(sequence, Map.of());
    return changes.getOrDefault(item.key(), Change.OF_OTHERS).again();
  }

  /** Returns and clears the changes acknowledged since the last call. */
  public List<Delivered> takeDelivered() {
    List<Delivered> taken = delivered;
    delivered = new ArrayList<>();
    return taken;
  }

  /** Returns the time of the oldest unacknowledged local update. */
  public OptionalLong oldestMs() {
    return changes().mapToLong(entry -> entry.getValue().sinceMs()).min();
  }

  /** Returns the time of each function's oldest unacknowledged local update. */
  Map<String, Long> oldestMsByFunction() {
    Map<String, Long> oldest = new HashMap<>();
    changes()
        .forEach(entry -> oldest.merge(
            entry.getKey().object().function(), entry.getValue().sinceMs(), Math::min));
    return oldest;
  }

  private Stream<Map.Entry<CrdtKey, Change>> changes() {
    Stream<Map.Entry<CrdtKey, Change>> queued = Stream.concat(
            Stream.of(waiting, transferring), inFlight.values().stream())
        .flatMap(changes -> changes.entrySet().stream());
    Stream<Map.Entry<CrdtKey, Change>> inLog = logged
        .get()
        .map(change -> Map.entry(change.getKey(), new Change(change.getValue(), false)));
    return Stream.concat(queued, inLog).filter(entry -> entry.getValue().isLocal());
  }

  private Change takeWaiting(CrdtKey key) {
    Change change = waiting.remove(key);
    return change == null ? Change.OF_OTHERS : change;
  }

  private Map<CrdtKey, Change> remove(long sequence) {
    Map<CrdtKey, Change> changes = inFlight.remove(sequence);
    return changes == null ? Map.of() : changes;
  }

  private void requeue(CrdtKey key, Change change, boolean sent) {
    waiting.merge(key, new Change(change.sinceMs(), change.again() || sent), Change::and);
  }

  private void deliver(CrdtKey key, Change change) {
    if (change.isLocal()) {
      delivered.add(new Delivered(key, change.sinceMs()));
    }
  }
}
