package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.crdt.Summary;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.Packing.InFlight;
import io.miso.node.replication.outbox.Packing.Outgoing;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that waits for one peer. Ordinary deltas and bulk transfers are log entries, and the peer's
 * progress in them is a position. The rest is queued by key: repairs, large deltas, and all deltas for a
 * peer that cannot read entries or is full. Those deltas are joined while they wait, and for a large
 * state the peer is first asked what it has. Both queues share a window of unacknowledged batches, which
 * are queued again if the stream breaks. Pure.
 */
public final class Outbox {

  /**
   * A full state and its version.
   *
   * @param isLive false if the state is only the tombstone of a deleted or expired CRDT
   */
  public record Snapshot(Crdt<?> state, long version, boolean isLive) {

    /** Creates a snapshot of a state in which nothing has expired. */
    public Snapshot(Crdt<?> state, long version) {
      this(state, version, state.isLive());
    }

    /** Returns the snapshot for a replica that exists but must not be sent to the peer. */
    public static Snapshot nothing(CrdtKey key) {
      return new Snapshot(key.type().empty(), 0);
    }
  }

  /**
   * The bounds of an outbox.
   *
   * @param window the maximum number of unacknowledged batches
   * @param batchBytes the size of one batch; larger states are sent in parts
   * @param pendingBytes the maximum total size of the queued deltas
   * @param resendMs the time after which an unacknowledged batch or unanswered question is resent
   */
  public record Bounds(int window, long batchBytes, long pendingBytes, long resendMs) {

    /** The heap used by a small queued delta, including its names and bookkeeping. */
    private static final int BYTES_OF_ENTRY = 1024;

    private static final int MIN_BULK = 2;
    private static final int MAX_BULK = 1_000;

    /** Returns the number of evicted replicas that may be queued for the peer. */
    public long maxEvicted() {
      return Math.max(1, pendingBytes / BYTES_OF_ENTRY);
    }

    /** Returns the least number of differing replicas for which a bulk transfer starts. */
    public long minBulk() {
      return Math.max(MIN_BULK, Math.min(MAX_BULK, maxEvicted() / 64));
    }

    /**
     * Returns the configured bounds for a peer with the given frame limit. Sizes are estimates:
     * encoded text may be three times as large.
     */
    public static Bounds of(NodeSettings.Replication settings, long maxFrameBytes) {
      return new Bounds(
          settings.window(),
          Math.min(settings.batchBytes(), maxFrameBytes / 4),
          settings.pendingBytes(),
          settings.resendAfter().toMillis());
    }
  }

  private final Bounds bounds;
  private final LogReview review;
  private final Pending pending;
  private final Transfers transfers = new Transfers();
  private final InFlight inFlight = new InFlight();
  private final Known known = new Known();
  private final AcknowledgementWaiters waits = new AcknowledgementWaiters();
  private final LogShipper log;
  private final Undelivered undelivered;
  private final Packing packing;

  /** The smallest queue size since {@link #shed} last scanned the queue. */
  private int fewest;

  /** Whether the peer acknowledged something that it could not write to its disk. */
  private boolean mayLose;

  private long abandoned;

  public Outbox(Bounds bounds, LogReview review) {
    this.bounds = bounds;
    this.review = review;
    this.log = new LogShipper(this, waits, review);
    this.undelivered = new Undelivered(log::oldestChanges);
    this.pending = new Pending(bounds.pendingBytes());
    this.packing =
        new Packing(bounds, pending, transfers, inFlight, waits, undelivered, log, review);
  }

  /** Returns the queue of log entries, which carries ordinary deltas and bulk transfers. */
  public LogShipper log() {
    return log;
  }

  /** Queues a delta of local updates. */
  public void add(CrdtKey key, Delta delta) {
    undelivered.queued(key, delta.sinceMs());
    add(key, delta.state(), delta.versions());
  }

  /** Queues deltas to be sent in one batch, unless they are too large for that. */
  public void add(Map<CrdtKey, Delta> deltas) {
    deltas.forEach(this::add);
    if (deltas.size() > 1) {
      pending.bind(deltas.keySet());
    }
  }

  private void add(CrdtKey key, Crdt<?> delta, Versions versions) {
    pending.add(key, new Pending.Changes(delta, versions));
  }

  /** Queues the full state, which is read when it is sent. */
  public void addFull(CrdtKey key) {
    // Otherwise the peer could see a type conflict, and delete the new value when the old one
    // expires.
    review.predecessors(key).forEach(pending::mark);
    pending.mark(key);
  }

  /**
   * Drops the queued changes of evicted replicas beyond the oldest {@link Bounds#maxEvicted}, and
   * leaves them to anti-entropy. Otherwise an offline or slow peer would cost memory for every CRDT
   * that ever changed. The peer's versions of them become unknown, so a sync sends their full
   * states.
   */
  public void shed(Predicate<CrdtKey> isHere) {
    fewest = Math.min(fewest, pending.size());
    if (pending.size() <= Math.max(bounds.maxEvicted(), fewest + fewest / 4)) {
      return;
    }
    // The acknowledgement of an earlier change must not be mistaken for that of all changes.
    Set<CrdtKey> underWay = new HashSet<>(transfers.active());
    inFlight.keys().forEach(underWay::add);
    List<CrdtKey> beyond = pending.entries().stream()
        .map(Map.Entry::getKey)
        .filter(key -> !isHere.test(key) && !underWay.contains(key) && !waits.isUnsent(key))
        .skip(bounds.maxEvicted())
        .toList();
    for (CrdtKey key : beyond) {
      pending.remove(key);
      undelivered.shed(key);
      known.forget(key);
    }
    fewest = pending.size();
  }

  boolean hasDelta(CrdtKey key) {
    return pending.get(key).isPresent();
  }

  public Bounds bounds() {
    return bounds;
  }

  /** Returns the number of CRDTs that wait for a batch. */
  public int waiting() {
    return pending.size();
  }

  /** Returns the number of CRDTs that are queued by key, including those that wait for a summary. */
  public int waitingStates() {
    return pending.size() + pending.largeCount();
  }

  /** Returns the versions that the peer is known to have. */
  public Known known() {
    return known;
  }

  /**
   * Returns the next message, or empty if nothing is queued or the window is full.
   *
   * @param snapshots returns a CRDT's latest full state, or null if this node no longer has a
   *     replica
   */
  public Optional<Outgoing> next(Function<CrdtKey, @Nullable Snapshot> snapshots, long nowMs) {
    return packing.next(snapshots, nowMs);
  }

  /** Notes that the peer has the state that this node had when it asked the given question. */
  public void answeredSame(CrdtKey key, long number) {
    transfers.question(key, number).ifPresent(question -> transferred(key, question));
  }

  /** Handles the peer's summary of a CRDT, and starts sending the difference. */
  public void answered(
      CrdtKey key,
      long number,
      Summary summary,
      Function<CrdtKey, @Nullable Snapshot> snapshots,
      long nowMs) {
    Optional<Transfers.Began> question = transfers.question(key, number);
    if (question.isEmpty()) {
      return;
    }
    long askedAtMs = question.get().atMs();
    Snapshot snapshot = snapshots.apply(key);
    if (snapshot == null || snapshot.state().isEmpty()) {
      transfers.end(key);
      undelivered.transferEnded(key);
      waits.untold(key, snapshot == null);
      return;
    }
    Crdt<?> lacks = snapshot.state().difference(summary);
    if (lacks.isEmpty()) {
      transferred(key, new Transfers.Began(snapshot.version(), askedAtMs));
    } else {
      transfers.start(
          key, snapshot.version(), lacks, summary.context(), bounds.batchBytes(), nowMs);
    }
  }

  private void transferred(CrdtKey key, Transfers.Began transfer) {
    transfers.end(key);
    if (transfer.version() > 0) {
      known.acknowledged(key, Versions.upTo(transfer.version()), transfer.atMs());
    }
    undelivered.transferred(key);
    waits.transferred(key);
  }

  /**
   * Notes that the peer joined and saved a batch. Returns its items, or none if the batch is not in
   * flight.
   */
  public List<Item> acknowledge(long sequence) {
    return acknowledge(sequence, true);
  }

  /**
   * Notes that the peer joined a batch, and returns its items.
   *
   * @param isSaved false if the peer may lose the batch; its versions are then not recorded as
   *     known
   */
  public List<Item> acknowledge(long sequence, boolean isSaved) {
    return acknowledge(sequence, isSaved, key -> false);
  }

  /**
   * Notes that the peer joined only some of a batch, and returns its items.
   *
   * @param refused selects the rejected CRDTs: they are not resent, waits for them fail, and their
   *     known versions are forgotten
   */
  public List<Item> acknowledge(long sequence, boolean isSaved, Predicate<CrdtKey> refused) {
    mayLose |= !isSaved;
    InFlight.Flight flight = inFlight.remove(sequence);
    Set<CrdtKey> untaken = new HashSet<>();
    for (Item item : flight.items()) {
      if (refused.test(item.key())) {
        untaken.add(item.key());
        refused(item, sequence);
      } else if (item.kind().isPart()) {
        transfers
            .acknowledged(item.key(), sequence)
            .ifPresent(transfer -> transferred(
                item.key(), isSaved ? transfer : new Transfers.Began(0, transfer.atMs())));
      } else if (isSaved) {
        known.acknowledged(item.key(), item.versions(), flight.sentAtMs());
      }
    }
    if (!untaken.isEmpty()) {
      waits.drop(untaken, List.of(sequence));
    }
    for (long position : flight.positions()) {
      log.acknowledge(position, flight.sentAtMs(), isSaved, refused);
    }
    undelivered.acknowledged(sequence);
    waits.acknowledged(sequence);
    return flight.items();
  }

  private void refused(Item item, long sequence) {
    known.forget(item.key());
    if (item.kind().isPart()) {
      transfers.end(item.key());
      undelivered.transferEnded(item.key());
    } else {
      undelivered.refused(item.key(), sequence);
    }
  }

  /**
   * Gives up a batch that cannot be sent, and frees its place in the window. Waits for it never
   * succeed. The known versions of its items are forgotten, so a later sync does not claim that the
   * peer has them.
   */
  public void abandon(long sequence) {
    InFlight.Flight flight = inFlight.remove(sequence);
    flight.positions().forEach(log::spillSent);
    for (Item item : flight.items()) {
      known.forget(item.key());
      if (item.kind().isPart()) {
        transfers.end(item.key());
        undelivered.transferEnded(item.key());
      }
    }
    undelivered.abandoned(sequence);
    abandoned++;
  }

  /** Returns the number of abandoned batches. A wait for one of them does not end. */
  public long abandoned() {
    return abandoned;
  }

  /** Queues overdue batches and questions again. */
  public void resendOverdue(long nowMs) {
    long overdueMs = nowMs - bounds.resendMs();
    inFlight.sentBefore(overdueMs).forEach(this::requeue);
    transfers.askedBefore(overdueMs).forEach(key -> requeueTransfer(key, false));
  }

  /** Handles a broken stream: queues everything in flight again, and fails all waits. */
  public void streamLost() {
    streamReplaced();
    waits.lost();
  }

  /** Handles a replaced stream: queues everything in flight again, and keeps the waits. */
  public void streamReplaced() {
    inFlight.all().forEach(this::requeue);
    List.copyOf(transfers.active()).forEach(key -> requeueTransfer(key, false));
  }

  /** Handles a restart of the peer. All waits fail if it may have lost acknowledged data. */
  public void peerRestarted() {
    known.forgetAll();
    if (mayLose) {
      mayLose = false;
      waits.lost();
    }
  }

  private void requeue(long sequence) {
    List<CrdtKey> again = new ArrayList<>();
    InFlight.Flight flight = inFlight.remove(sequence);
    flight.positions().forEach(log.queue()::requeue);
    for (Item item : flight.items()) {
      switch (item.kind()) {
        case DELTA -> add(item.key(), item.state(), item.versions());
        case FULL -> addFull(item.key());
        case PART_OF_DELTA, PART_OF_FULL -> requeueTransfer(item.key(), true);
      }
      again.add(item.key());
    }
    undelivered.requeued(sequence);
    waits.requeued(sequence, again);
  }

  /** Restarts a transfer. The peer's summary will show which parts arrived. */
  private void requeueTransfer(CrdtKey key, boolean sent) {
    transfers.end(key);
    addFull(key);
    waits.requeued(key);
    undelivered.transferRequeued(key, sent);
  }

  /** Stops sending and resending the matching CRDTs, and forgets their known versions. */
  public void drop(Predicate<CrdtKey> matches) {
    known.coverage().endIf(function -> true);
    known.forgetIf(matches);
    dropUnsent(matches);
  }

  /** Drops the matching full states from the queue. Waits for them fail. */
  public void dropWhole(Predicate<CrdtKey> matches) {
    Set<CrdtKey> dropped = pending.marked();
    dropped.removeIf(matches.negate());
    pending.drop(dropped::contains);
    dropped.forEach(undelivered::settled);
    waits.drop(dropped, List.of());
  }

  /** Stops sending some functions, also what is in flight. Waits for them fail. */
  public void dropFunctions(Predicate<String> functions) {
    known.coverage().endIf(functions);
    log.drop(functions);
    dropUnsent(key -> functions.test(key.object().function()));
  }

  private void dropUnsent(Predicate<CrdtKey> matches) {
    List<CrdtKey> dropped = queuedByKey().stream().filter(matches).toList();
    List<Long> batches = inFlight.with(matches);
    pending.drop(matches);
    inFlight.drop(matches);
    transfers.drop(matches);
    undelivered.drop(matches);
    waits.drop(dropped, batches);
  }

  /**
   * Waits for all matching changes that are now queued or in flight.
   *
   * @param over receives true once all are acknowledged, or false if the stream breaks first or
   *     some are dropped
   */
  public void whenAcknowledged(Predicate<CrdtKey> matches, Consumer<Boolean> over) {
    waits.begin(
        matches,
        pending.keys(),
        transfers.active(),
        inFlight.with(matches),
        log.queue().positionsWith(matches),
        over);
  }

  /**
   * Makes sure that the peer gets these versions or later ones. Queues the full state for each
   * version that is neither known to the peer nor already queued or in flight.
   */
  public void bring(Map<CrdtKey, Long> versions) {
    Map<CrdtKey, Long> lacking = new LinkedHashMap<>(versions);
    lacking.entrySet().removeIf(copy -> known.has(copy.getKey(), copy.getValue()));
    if (!lacking.isEmpty()) {
      Map<CrdtKey, Long> coming = new HashMap<>();
      inFlight
          .items()
          .filter(item -> lacking.containsKey(item.key()) && !item.kind().isPart())
          .forEach(item -> advance(coming, item.key(), item.versions()));
      for (LogQueue.Queued queued : log.queue().unacknowledged()) {
        LogEntry entry = queued.entry();
        for (int i = 0; i < entry.size(); i++) {
          if (lacking.containsKey(entry.key(i))) {
            advance(coming, entry.key(i), entry.versions(i));
          }
        }
      }
      lacking.keySet().forEach(key -> advance(coming, key, pending.versions(key)));
      lacking.forEach((key, version) -> {
        if (!coming.containsKey(key) || coming.get(key) < version) {
          addFull(key);
        }
      });
    }
  }

  /**
   * Advances the version that the peer will reach, if the given changes follow it without a gap.
   */
  private void advance(Map<CrdtKey, Long> reached, CrdtKey key, Versions more) {
    long before = reached.getOrDefault(key, known.version(key));
    if (more.isKnown() && more.from() <= before) {
      reached.put(key, Math.max(before, more.to()));
    }
  }

  /** Cancels a wait without calling its callback. */
  public void stopWaiting(Consumer<Boolean> over) {
    waits.stop(over);
  }

  /** Returns true if the next batch has to wait for an acknowledgement. */
  public boolean isWindowFull() {
    return packing.isWindowFull();
  }

  /** Returns true if a caller waits for the peer, which makes sending urgent. */
  public boolean isAwaited() {
    return !waits.isEmpty();
  }

  /** Returns the number of CRDTs with unacknowledged changes. */
  public int unacknowledged() {
    return unacknowledgedKeys().size();
  }

  /** Returns the CRDTs with changes that are queued or in flight. */
  public Set<CrdtKey> unacknowledgedKeys() {
    Set<CrdtKey> keys = queuedByKey();
    log.queue().keys().forEach(keys::add);
    return keys;
  }

  private Set<CrdtKey> queuedByKey() {
    Set<CrdtKey> keys = pending.keys();
    keys.addAll(transfers.active());
    inFlight.keys().forEach(keys::add);
    return keys;
  }

  /** Returns when the batch was sent, or empty if it is not in flight. */
  public OptionalLong sentAtMs(long sequence) {
    return inFlight.sentAtMs(sequence);
  }

  /** Returns the number of states in a batch that is in flight. */
  public int statesIn(long sequence) {
    return inFlight.states(sequence);
  }

  /** Returns the tracker for the age of unacknowledged local updates. */
  public Undelivered undelivered() {
    return undelivered;
  }

  public Load load() {
    return new Load(
        Math.max(pending.weight(), log.queue().unsentBytes()),
        unacknowledged(),
        queuedByKey().size(),
        inFlight.size(),
        transfers.active().size(),
        waits.size(),
        known.size());
  }

  /**
   * The size of an outbox.
   *
   * @param pendingBytes the size of the queued deltas
   * @param unacknowledged the CRDTs with changes that are queued or in flight
   * @param byKey those of them that are not only in log entries, and so have state of their own
   * @param batches the batches that the peer has not acknowledged
   * @param transfers the CRDTs that are being sent in parts, or wait for a summary
   * @param waits the pending waits for acknowledgements
   * @param known the CRDTs of which the peer is known to have some version
   */
  public record Load(
      long pendingBytes,
      int unacknowledged,
      int byKey,
      int batches,
      int transfers,
      int waits,
      int known) {}
}
