package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.crdt.Summary;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Packing.InFlight;
import io.miso.node.replication.outbox.Packing.Outgoing;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.HashSet;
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
 * Everything that waits for one peer. Ordinary deltas and the ranges of scans are log entries. The rest is queued by key: forwarded states, large states and
 * deltas, and the deltas for an uplink with a long interval. Those deltas are joined while they wait, and for a large state the peer is first asked what it has.
 * Both queues share a window of unacknowledged batches, which are queued again if the stream breaks. Pure.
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

    /** Returns the number of evicted replicas that may be queued for the peer. */
    public long maxEvicted() {
      return Math.max(1, pendingBytes / BYTES_OF_ENTRY);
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

  /** Learns which changes do not reach the peer, and which states do. */
  public interface Listener {
    /** Deltas of the function were dropped, because the queue was full. */
    void overflowed(String function);

    /** Deltas or states of the function were dropped for another reason. */
    void gaveUp(String function);

    /** The peer has refused a delta or state. It is not sent again. */
    void refused(CrdtKey key);

    /** The peer had this whole state on its disk at the given time or later. */
    void has(CrdtKey key, long version, long asOfMs);
  }

  private final Bounds bounds;
  private final LogReview review;
  private final Pending pending;
  private final Transfers transfers = new Transfers();
  private final InFlight inFlight = new InFlight();
  private final Listener listener;
  private final AcknowledgementWaiters waits = new AcknowledgementWaiters();
  private final LogShipper log;
  private final Undelivered undelivered;
  private final Packing packing;

  /** The smallest queue size since {@link #shed} last scanned the queue. */
  private int fewest;

  /** True if the peer's latest acknowledgement was for data that it could not write to its disk. */
  private boolean mayLose;

  public Outbox(Bounds bounds, LogReview review, Listener listener) {
    this.listener = listener;
    this.bounds = bounds;
    this.review = review;
    this.log = new LogShipper(this, waits, review);
    this.undelivered = new Undelivered(log::oldestChanges);
    this.pending = new Pending(bounds.pendingBytes());
    this.packing =
        new Packing(bounds, pending, transfers, inFlight, waits, undelivered, log, review);
  }

  /** Returns the queue of log entries, which carries ordinary deltas and scans. */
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
   * Drops the queued changes of evicted replicas beyond the oldest {@link Bounds#maxEvicted}. Otherwise an offline or slow peer would cost memory for every CRDT
   * that ever changed.
   */
  public void shed(Predicate<CrdtKey> isHere) {
    fewest = Math.min(fewest, pending.size());
    if (pending.size() <= Math.max(bounds.maxEvicted(), fewest + fewest / 4)) {
      return;
    }
    List<CrdtKey> beyond = pending.entries().stream()
        .map(Map.Entry::getKey)
        .filter(key -> !isHere.test(key) && !waits.isUrgent(key))
        .skip(bounds.maxEvicted())
        .toList();
    for (CrdtKey key : beyond) {
      pending.remove(key);
      undelivered.sinceMs(key).ifPresent(sinceMs -> log.gaps().add(key, sinceMs, 1));
      undelivered.settled(key);
    }
    beyond.stream().map(key -> key.object().function()).distinct().forEach(listener::gaveUp);
    waits.drop(new HashSet<>(beyond), List.of());
    fewest = pending.size();
  }

  Listener listener() {
    return listener;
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
      listener.has(key, transfer.version(), transfer.atMs());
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
   * @param isSaved false if the peer may lose the batch
   */
  public List<Item> acknowledge(long sequence, boolean isSaved) {
    return acknowledge(sequence, isSaved, key -> false);
  }

  /**
   * Notes that the peer joined only some of a batch, and returns its items.
   *
   * @param refused selects the rejected CRDTs: they are not resent, and waits for them fail
   */
  public List<Item> acknowledge(long sequence, boolean isSaved, Predicate<CrdtKey> refused) {
    // A commit has everything before it, but a late acknowledgement may be older than the latest.
    mayLose = !isSaved || (mayLose && inFlight.sentAtMs(sequence).isEmpty());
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
      } else if (isSaved && item.kind().isOfFull()) {
        listener.has(item.key(), item.versions().to(), flight.sentAtMs());
      }
    }
    if (!untaken.isEmpty()) {
      waits.drop(untaken, List.of(sequence));
    }
    for (long position : flight.positions()) {
      log.acknowledge(position, refused);
    }
    undelivered.acknowledged(sequence);
    waits.acknowledged(sequence);
    return flight.items();
  }

  private void refused(Item item, long sequence) {
    listener.refused(item.key());
    if (item.kind().isPart()) {
      transfers.end(item.key());
      undelivered.transferEnded(item.key());
    } else {
      undelivered.refused(item.key(), sequence);
    }
  }

  /** Gives up a batch that cannot be sent, and frees its place in the window. Waits for its items fail. */
  public void abandon(long sequence) {
    InFlight.Flight flight = inFlight.remove(sequence);
    flight.positions().forEach(log::spillSent);
    for (Item item : flight.items()) {
      listener.gaveUp(item.key().object().function());
      if (item.kind().isPart()) {
        transfers.end(item.key());
        undelivered.transferEnded(item.key());
      }
    }
    undelivered.abandoned(sequence);
    waits.drop(flight.items().stream().map(Item::key).toList(), List.of(sequence));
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

  /** Stops sending some functions, also what is in flight. Waits for them fail. */
  public void dropFunctions(Predicate<String> functions) {
    log.drop(functions);
    Predicate<CrdtKey> matches = key -> functions.test(key.object().function());
    List<CrdtKey> dropped = queuedByKey().stream().filter(matches).toList();
    List<Long> batches = inFlight.with(matches);
    pending.drop(matches);
    inFlight.drop(matches);
    transfers.drop(matches);
    undelivered.drop(matches);
    waits.drop(dropped, batches);
  }

  /**
   * Waits for all matching changes that are now queued or in flight, and has them sent without a pause.
   *
   * @param over receives true once all are acknowledged, or false if the stream breaks first or some are dropped or refused
   */
  public void whenAcknowledged(Predicate<CrdtKey> matches, Consumer<Boolean> over) {
    whenAcknowledged(matches, true, over);
  }

  /** Like the method above. A wait that is not urgent does not affect what is sent, or when. */
  public void whenAcknowledged(
      Predicate<CrdtKey> matches, boolean isUrgent, Consumer<Boolean> over) {
    waits.begin(
        matches,
        pending.keys(),
        transfers.active(),
        inFlight.with(matches),
        log.queue().positionsWith(matches),
        isUrgent,
        over);
  }

  /** Returns true if the peer may lose what it has acknowledged, because it cannot write to its disk. */
  public boolean mayLose() {
    return mayLose;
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
    return waits.hasUrgent();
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
        waits.size());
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
   *
   */
  public record Load(
      long pendingBytes, int unacknowledged, int byKey, int batches, int transfers, int waits) {}
}
