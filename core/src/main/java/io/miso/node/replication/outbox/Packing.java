package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.replication.outbox.Packing.Outgoing.Kind;
import io.miso.node.replication.outbox.Packing.Outgoing.Question;
import io.miso.node.replication.outbox.Packing.Outgoing.Shipment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects an outbox's next message. Questions go first, because their answers take a round trip.
 * Queued changes follow, oldest first, and parts of large states fill the remaining space. Pure.
 */
public final class Packing {

  /**
   * The approximate size of a summary. A state up to this size is sent without asking the peer
   * first.
   */
  public static final int DIRECT_BYTES = 2048;

  /** The peer may start an actor for each item before it can check its heap again. */
  private static final int MOST_ITEMS = 1_000;

  private boolean isLogsTurn;
  private final LogShipper log;
  private final LogReview review;
  private final Outbox.Bounds bounds;
  private final Pending pending;
  private final Transfers transfers;
  private final InFlight inFlight;
  private final AcknowledgementWaiters waits;
  private final Undelivered undelivered;

  Packing(
      Outbox.Bounds bounds,
      Pending pending,
      Transfers transfers,
      InFlight inFlight,
      AcknowledgementWaiters waits,
      Undelivered undelivered,
      LogShipper log,
      LogReview review) {
    this.review = review;
    this.log = log;
    this.bounds = bounds;
    this.pending = pending;
    this.transfers = transfers;
    this.inFlight = inFlight;
    this.waits = waits;
    this.undelivered = undelivered;
  }

  /**
   * Returns the next message, or empty if nothing is queued or the window is full.
   *
   * @param snapshots returns a CRDT's latest full state, or null if this node no longer has a
   *     replica
   */
  Optional<Outgoing> next(Function<CrdtKey, Outbox.@Nullable Snapshot> snapshots, long nowMs) {
    while (true) {
      Optional<Outgoing> question = question(snapshots, nowMs);
      if (question.isPresent() || isWindowFull()) {
        return question;
      }
      // If the queue by key filled the last batch, the log has this one.
      List<LogQueue.Queued> overdue = isLogsTurn ? log.take(0, nowMs) : List.of();
      isLogsTurn = false;
      if (!overdue.isEmpty()) {
        return Optional.of(ship(List.of(), overdue, nowMs));
      }
      int large = pending.largeCount();
      List<Item> items = pack(snapshots, nowMs);
      int waiting = pending.size();
      List<LogQueue.Queued> entries = log.take(weight(items), nowMs);
      if (!items.isEmpty() || !entries.isEmpty()) {
        isLogsTurn = entries.isEmpty() && log.hasUnsent();
        return Optional.of(ship(items, entries, nowMs));
      }
      if (pending.largeCount() == large && pending.size() == waiting) {
        return Optional.empty();
      }
    }
  }

  /**
   * Returns whether the next batch has to wait for an acknowledgement. A batch with one large value
   * exceeds the batch size, so the window also counts bytes: the transport closes a stream on which
   * twice the pending bytes are queued.
   */
  boolean isWindowFull() {
    long maxBytes = Math.max(bounds.window() * bounds.batchBytes(), bounds.pendingBytes() / 2);
    return inFlight.size() >= bounds.window() || inFlight.weight() > maxBytes;
  }

  private Optional<Outgoing> question(
      Function<CrdtKey, Outbox.@Nullable Snapshot> snapshots, long nowMs) {
    while (true) {
      Optional<CrdtKey> next = transfers.hasRoom()
          ? pending.takeLarge(key -> !transfers.isActive(key))
          : Optional.empty();
      if (next.isEmpty()) {
        return Optional.empty();
      }
      CrdtKey key = next.get();
      Outbox.Snapshot snapshot = snapshots.apply(key);
      if (snapshot != null && !snapshot.state().isEmpty()) {
        waits.transferring(key);
        undelivered.transferring(key);
        long number = transfers.asked(key, snapshot.version(), nowMs);
        return Optional.of(new Question(key, number, snapshot.state().digest()));
      }
      waits.untold(key, snapshot == null);
      undelivered.settled(key);
    }
  }

  private List<Item> pack(Function<CrdtKey, Outbox.@Nullable Snapshot> snapshots, long nowMs) {
    Map<CrdtKey, Item> items = new LinkedHashMap<>();
    List<CrdtKey> done = new ArrayList<>();
    long weight = 0;
    for (Map.Entry<CrdtKey, Optional<Pending.Changes>> entry : pending.entries()) {
      CrdtKey key = entry.getKey();
      if (weight >= bounds.batchBytes() || items.size() >= MOST_ITEMS) {
        break;
      }
      if (items.containsKey(key)) {
        continue;
      }
      Item item = item(key, entry.getValue(), snapshots, nowMs);
      if (item == null) {
        done.add(key);
        waits.untold(key, snapshots.apply(key) == null);
        undelivered.settled(key);
      } else if (isLarge(item)) {
        if (startTransfer(item, nowMs)) {
          done.add(key);
        }
      } else {
        List<Item> together = together(item, snapshots, nowMs);
        long more = weight(together);
        if (!items.isEmpty() && weight + more > bounds.batchBytes()) {
          break;
        }
        weight += more;
        together.forEach(each -> items.put(each.key(), each));
      }
    }
    done.forEach(pending::remove);
    items.keySet().forEach(pending::remove);
    List<Item> packed = new ArrayList<>(items.values());
    addParts(packed, weight);
    return packed;
  }

  /**
   * Returns the item and those changed together with it, or only the item if they exceed one batch.
   */
  private List<Item> together(
      Item first, Function<CrdtKey, Outbox.@Nullable Snapshot> snapshots, long nowMs) {
    List<Item> together = new ArrayList<>();
    together.add(first);
    for (CrdtKey key : pending.boundTo(first.key())) {
      Item item = item(key, pending.get(key), snapshots, nowMs);
      if (item != null && !isLarge(item)) {
        together.add(item);
      }
    }
    return weight(together) <= bounds.batchBytes() ? together : List.of(first);
  }

  private static long weight(List<Item> items) {
    return items.stream().mapToLong(Item::weight).sum();
  }

  private @Nullable Item item(
      CrdtKey key,
      Optional<Pending.Changes> delta,
      Function<CrdtKey, Outbox.@Nullable Snapshot> snapshots,
      long nowMs) {
    Outbox.Snapshot latest = snapshots.apply(key);
    long waitedMs = nowMs - undelivered.sinceMs(key).orElse(nowMs);
    // The peer may have confirmed a deletion through another node, while the delta waited here.
    if (latest == null && review.mayHaveCollected(waitedMs)) {
      return null;
    }
    Outbox.Snapshot snapshot = latest == null || latest.state().isEmpty() ? null : latest;
    // A delta from before a deletion must not arrive after the peer has dropped the tombstone.
    if (delta.isPresent()
        && (snapshot == null
            || (snapshot.isLive()
                && !review.isLateRenewal(
                    delta.get().state().expires(), delta.get().versions(), waitedMs)
                && delta.get().versions().areOfOneCopy(Versions.upTo(snapshot.version()))))) {
      return new Item(key, delta.get().state(), Kind.DELTA, delta.get().versions());
    }
    return snapshot == null
        ? null
        : new Item(key, snapshot.state(), Kind.FULL, Versions.upTo(snapshot.version()));
  }

  private boolean isLarge(Item item) {
    long most = item.kind() == Kind.FULL
        ? Math.min(DIRECT_BYTES, bounds.batchBytes())
        : bounds.batchBytes();
    return item.weight() > most;
  }

  /** Starts sending a large item. Returns false if the CRDT has to wait for its turn. */
  private boolean startTransfer(Item item, long nowMs) {
    CrdtKey key = item.key();
    if (item.kind() == Kind.FULL) {
      pending.markLarge(key);
      return true;
    }
    if (transfers.isActive(key) || !transfers.hasRoom()) {
      return false;
    }
    waits.transferring(key);
    undelivered.transferring(key);
    Crdt<?> delta = item.state();
    transfers.start(key, 0, delta, delta.context(), bounds.batchBytes(), nowMs);
    return true;
  }

  private void addParts(List<Item> items, long packed) {
    long weight = packed;
    while (weight < bounds.batchBytes()) {
      // A part that is larger than a batch is sent alone.
      long room = items.isEmpty() ? Long.MAX_VALUE : bounds.batchBytes() - weight;
      Optional<Item> part = transfers.nextPart(inFlight.nextSequence(), room);
      if (part.isEmpty()) {
        return;
      }
      items.add(part.get());
      weight += part.get().weight();
    }
  }

  private Shipment ship(List<Item> items, List<LogQueue.Queued> entries, long nowMs) {
    assert !isWindowFull() : "a batch is sent beyond the window";
    long sequence = inFlight.nextSequence();
    inFlight.add(items, entries, nowMs);
    for (Item item : items) {
      if (!item.kind().isPart()) {
        waits.shipped(item.key(), sequence);
        undelivered.shipped(item.key(), sequence);
      }
    }
    return new Shipment(sequence, items, entries);
  }

  /** Batches that the peer has not acknowledged: pure. */
  static final class InFlight {

    /** The contents of a batch. */
    record Flight(List<Item> items, List<Long> positions, int states, long weight, long sentAtMs) {}

    private static final Flight NONE = new Flight(List.of(), List.of(), 0, 0, 0);

    private final TreeMap<Long, Flight> flights = new TreeMap<>();
    private long lastSequence;

    int size() {
      return flights.size();
    }

    /** Returns the approximate size of all batches as they were sent. */
    long weight() {
      long weight = 0;
      for (Flight flight : flights.values()) {
        weight += flight.weight();
      }
      return weight;
    }

    OptionalLong sentAtMs(long sequence) {
      @Nullable Flight flight = flights.get(sequence);
      return flight == null ? OptionalLong.empty() : OptionalLong.of(flight.sentAtMs());
    }

    /** Returns the number of the next batch. Numbers are never reused. */
    long nextSequence() {
      return lastSequence + 1;
    }

    /** Adds a batch under the next number. */
    void add(List<Item> items, List<LogQueue.Queued> entries, long nowMs) {
      int states = items.size();
      long weight = Packing.weight(items);
      List<Long> positions = new ArrayList<>(entries.size());
      for (LogQueue.Queued each : entries) {
        positions.add(each.position());
        states += each.entry().size();
        weight += each.entry().wireWeight();
      }
      flights.put(++lastSequence, new Flight(List.copyOf(items), positions, states, weight, nowMs));
    }

    int states(long sequence) {
      return flights.getOrDefault(sequence, NONE).states();
    }

    /** Removes and returns a batch. Returns an empty one if it was not in flight. */
    Flight remove(long sequence) {
      Flight flight = flights.remove(sequence);
      return flight == null ? NONE : flight;
    }

    List<Long> all() {
      return List.copyOf(flights.keySet());
    }

    /** Returns the numbers of the batches sent before the given time. */
    List<Long> sentBefore(long timeMs) {
      return flights.entrySet().stream()
          .filter(flight -> flight.getValue().sentAtMs() < timeMs)
          .map(Map.Entry::getKey)
          .toList();
    }

    /** Returns the numbers of the batches that have a matching item. */
    List<Long> with(Predicate<CrdtKey> matches) {
      return flights.entrySet().stream()
          .filter(flight -> flight.getValue().items().stream().map(Item::key).anyMatch(matches))
          .map(Map.Entry::getKey)
          .toList();
    }

    void drop(Predicate<CrdtKey> matches) {
      flights.replaceAll((sequence, flight) -> new Flight(
          flight.items().stream().filter(item -> !matches.test(item.key())).toList(),
          flight.positions(),
          flight.states(),
          flight.weight(),
          flight.sentAtMs()));
    }

    /** Returns the items in the order in which they were sent. */
    Stream<Item> items() {
      return flights.values().stream().map(Flight::items).flatMap(Collection::stream);
    }

    Stream<CrdtKey> keys() {
      return items().map(Item::key);
    }
  }

  /** The next message for a peer. */
  public sealed interface Outgoing {

    /** A batch. */
    record Shipment(long sequence, List<Item> items, List<LogQueue.Queued> entries)
        implements Outgoing {}

    /**
     * Asks the peer for its summary of a large state.
     *
     * @param digest the digest of this node's state
     */
    record Question(CrdtKey key, long number, long digest) implements Outgoing {}

    /**
     * A state in a batch.
     *
     * @param versions the replica's versions that it covers; unknown for a part
     */
    record Item(CrdtKey key, Crdt<?> state, Kind kind, Versions versions) {

      /** See {@link LogRecord#weight(CrdtKey, Crdt)}. */
      public long weight() {
        return LogRecord.weight(key, state);
      }
    }

    /** Whether an item is a delta or a full state, and whether it is only a part. */
    enum Kind {
      DELTA,
      FULL,
      PART_OF_DELTA,
      PART_OF_FULL;

      boolean isPart() {
        return this == PART_OF_DELTA || this == PART_OF_FULL;
      }

      public boolean isOfFull() {
        return this == FULL || this == PART_OF_FULL;
      }
    }
  }
}
