package io.miso.node.replication.outbox;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.Summary;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.Outgoing.Item;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import io.miso.node.settings.NodeSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that waits for one peer: log entries, which carry all deltas and the ranges of scans, and the keys whose current states are due. Both share a window
 * of unacknowledged batches, which are queued again if the stream breaks. Pure.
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

  /** Reads the states to send. */
  @FunctionalInterface
  public interface Snapshots {
    /** Returns the latest full state, or null if this node no longer has a replica. */
    @Nullable
    Snapshot of(CrdtKey key);
  }

  /**
   * The bounds of an outbox.
   *
   * @param window the maximum number of unacknowledged batches
   * @param batchBytes the size of one batch; larger states are sent in parts
   * @param pendingBytes the maximum total size of the unsent log entries
   * @param resendMs the time after which an unacknowledged batch or unanswered question is resent
   * @param transactionBytes the size up to which a transaction stays whole, in a batch of its own
   */
  public record Bounds(
      int window, long batchBytes, long pendingBytes, long resendMs, long transactionBytes) {

    /** The heap used by a small replica, including its names and bookkeeping. */
    private static final int BYTES_OF_ENTRY = 1024;

    private static final int BYTES_PER_KEY = 64;

    /** More than a scan ever queues, so that a scan cannot cause the next one. */
    private static final int MIN_STATES = 10 * LogEntry.MAX_RECORDS;

    /** Creates bounds under which no transaction exceeds a batch. */
    public Bounds(int window, long batchBytes, long pendingBytes, long resendMs) {
      this(window, batchBytes, pendingBytes, resendMs, batchBytes);
    }

    /** A transaction may take the memory of a full window of batches, unless it would crowd the queue. */
    public static long maxTransactionBytes(NodeSettings.Replication settings) {
      return Math.max(
          settings.batchBytes(),
          Math.min(settings.window() * settings.batchBytes(), settings.pendingBytes() / 4));
    }

    /** Returns the number of due states that may wait. */
    long maxStates() {
      return Math.max(MIN_STATES, pendingBytes / BYTES_PER_KEY);
    }

    /** Returns the weight up to which a state is sent without asking the peer first. */
    long directBytes() {
      return Math.min(DueStates.DIRECT_BYTES, batchBytes);
    }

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
          settings.resendAfter().toMillis(),
          Math.min(maxTransactionBytes(settings), maxFrameBytes / 4));
    }
  }

  /** Learns which changes do not reach the peer. */
  public interface Listener {
    /** Deltas of the function were dropped, because the queue was full. */
    void overflowed(String function);

    /** Deltas or states of the function were dropped for another reason. */
    void gaveUp(String function);

    /** The peer has refused a delta or state. It is not sent again. */
    void refused(CrdtKey key);
  }

  /** A batch that the peer has not acknowledged. */
  private record Flight(Shipment shipment, int states, long bytes, long sentAtMs) {
    /** Visits the contents that have not been dropped or queued again meanwhile. */
    private void forEach(Consumer<Item> items, Consumer<Queued.Entry> entries) {
      for (Item item : shipment.items()) {
        if (!item.due().isSettled) {
          items.accept(item);
        }
      }
      for (Queued.Entry entry : shipment.entries()) {
        if (!entry.isSettled) {
          entries.accept(entry);
        }
      }
    }
  }

  private final Bounds bounds;
  private final LogReview review;
  private final Listener listener;
  private final Backlog backlog = new Backlog();
  private final PeerDisk disk = new PeerDisk();
  private final Gaps gaps = new Gaps();
  private final Undelivered undelivered = new Undelivered(backlog, gaps);
  private final DueStates states;
  private final LogQueue log;
  private final Map<Long, Flight> inFlight = new TreeMap<>();
  private long lastSequence;

  /** True if the log has left too little of the last batch for the due states. */
  private boolean areStatesNext;

  /** @param compacts true if the unsent changes of each key are to be joined, which saves traffic and costs CPU time */
  public Outbox(Bounds bounds, boolean compacts, LogReview review, Listener listener) {
    this.bounds = bounds;
    this.review = review;
    this.listener = listener;
    this.states = new DueStates(bounds, backlog, undelivered);
    this.log = new LogQueue(bounds, compacts, backlog, states, review, listener, gaps, undelivered);
  }

  public Bounds bounds() {
    return bounds;
  }

  /** Returns the queue of log entries. */
  public LogQueue log() {
    return log;
  }

  /** Queues the full state, which is read when it is sent. */
  public void addFull(CrdtKey key) {
    long position = backlog.nextPosition();
    for (CrdtKey each : review.withPredecessors(key)) {
      states.add(new Queued.State(position, each, Queued.State.NOT_LOCAL, false));
    }
  }

  /** Returns the number of states that are due and not yet on their way. */
  public int waitingStates() {
    return states.size();
  }

  /** Returns true if {@link #next} would read no replica, and only pass on encoded entries of at most a size. */
  public boolean hasOnlyEntries(long maxBytes, long nowMs) {
    return states.size() == 0 && states.transfers() == 0 && log.isReadyToSend(maxBytes, nowMs);
  }

  /** Leaves the due states beyond the bound to a scan, unless a caller waits for them. A slow peer would otherwise cost memory for every CRDT. */
  public void limitStates() {
    Set<String> functions = new TreeSet<>();
    for (Queued.State each : states.excess()) {
      if (!backlog.isUrgent(each)) {
        states.drop(each);
        functions.add(each.function());
        if (each.sinceMs != Queued.State.NOT_LOCAL) {
          gaps.add(each.key, each.sinceMs, 1);
        }
      }
    }
    functions.forEach(listener::gaveUp);
    backlog.endWaits();
  }

  /** Returns the next message, or empty if nothing can be sent now. Questions go first, because their answers take a round trip. */
  public Optional<Outgoing> next(Snapshots snapshots, long nowMs) {
    Optional<Outgoing> next = states
        .nextQuestion(snapshots, nowMs)
        .or(() -> isWindowFull() ? Optional.empty() : nextBatch(snapshots, nowMs))
        // Packing may have found large states.
        .or(() -> states.nextQuestion(snapshots, nowMs));
    backlog.endWaits();
    return next;
  }

  private Optional<Outgoing> nextBatch(Snapshots snapshots, long nowMs) {
    List<Item> items = areStatesNext ? states.take(0, snapshots) : List.of();
    List<Queued.Entry> entries = items.isEmpty() ? log.take(snapshots, nowMs) : List.of();
    long bytes = 0;
    int records = 0;
    for (Queued.Entry each : entries) {
      bytes += each.entry.wireWeight();
      records += each.entry.size();
    }
    if (items.isEmpty()) {
      items = states.take(bytes, snapshots);
    }
    areStatesNext = !entries.isEmpty() && states.hasItems();
    boolean probesDisk = disk.isAwaited() && inFlight.isEmpty();
    if (items.isEmpty() && entries.isEmpty() && !probesDisk) {
      return Optional.empty();
    }
    assert !isWindowFull() : "a batch is sent beyond the window";
    Shipment shipment = new Shipment(++lastSequence, items, entries);
    for (Item item : items) {
      bytes += item.weight();
    }
    inFlight.put(lastSequence, new Flight(shipment, records + items.size(), bytes, nowMs));
    return Optional.of(shipment);
  }

  /**
   * A batch with one large value exceeds the batch size, so the window also counts bytes: the transport closes a stream on which twice the pending bytes are
   * queued.
   */
  private boolean isWindowFull() {
    long bytes = 0;
    for (Flight flight : inFlight.values()) {
      bytes += flight.bytes();
    }
    return inFlight.size() >= bounds.window()
        || bytes > Math.max(bounds.window() * bounds.batchBytes(), bounds.pendingBytes() / 2);
  }

  /** Returns true if neither a caller nor further batches wait for the acknowledgements. */
  public boolean isUnhurried() {
    return !isAwaited()
        && log.isEmpty()
        && !states.hasItems()
        && 2 * inFlight.size() <= bounds.window();
  }

  /** Returns true if nothing waits to be sent. */
  public boolean isDrained() {
    return log.isEmpty() && states.size() == 0 && states.transfers() == 0;
  }

  /** Returns true if the next batch has to wait for an acknowledgement. */
  public boolean awaitsAcknowledgement() {
    return isWindowFull() || log.awaitsWrites();
  }

  /** Notes that the peer has the state that this node had when it asked the given question. */
  public void answeredSame(CrdtKey key, long question) {
    states.answeredSame(key, question);
    backlog.endWaits();
  }

  /** Handles the peer's summary of a CRDT, and starts sending the difference. */
  public void answered(CrdtKey key, long question, Summary summary, Snapshots snapshots) {
    states.answered(key, question, summary, snapshots);
    backlog.endWaits();
  }

  /**
   * Notes that the peer has joined a batch.
   *
   * @param isSaved false if the peer may lose the batch
   * @param refused selects the CRDTs that the peer has not joined: they are not resent, and waits for them fail
   */
  public void acknowledge(long sequence, boolean isSaved, Predicate<CrdtKey> refused) {
    Flight flight = inFlight.remove(sequence);
    disk.acknowledged(sequence, isSaved, lastSequence);
    if (flight == null) {
      return;
    }
    flight.forEach(
        item -> {
          if (refused.test(item.key())) {
            states.drop(item.due());
            listener.refused(item.key());
          } else {
            states.acknowledged(item);
          }
        },
        entry -> log.acknowledged(entry, refused));
    backlog.endWaits();
  }

  /** Gives up a batch that cannot be sent, and frees its place in the window. Waits for its contents fail. */
  public void abandon(long sequence) {
    Set<String> functions = new TreeSet<>();
    requireNonNull(inFlight.remove(sequence))
        .forEach(
            item -> {
              states.drop(item.due());
              functions.add(item.due().function());
            },
            entry -> {
              log.drop(entry);
              functions.add(entry.function());
            });
    functions.forEach(listener::gaveUp);
    backlog.endWaits();
  }

  /** Queues overdue batches and questions again. */
  public void resendOverdue(long nowMs) {
    long overdueMs = nowMs - bounds.resendMs();
    requeue(flight -> flight.sentAtMs() < overdueMs);
    states.restartTransfers(transfer -> !transfer.isAnswered() && transfer.askedAtMs < overdueMs);
  }

  /** Handles a broken stream: queues everything in flight again, and fails all waits. */
  public void streamLost() {
    streamReplaced();
    disk.failWaits();
    backlog.failAll();
    backlog.endWaits();
  }

  /** Handles a replaced stream: queues everything in flight again, and keeps the waits. */
  public void streamReplaced() {
    requeue(flight -> true);
    states.restartTransfers(transfer -> true);
    log.endRound();
  }

  private void requeue(Predicate<Flight> matches) {
    for (Flight flight : inFlight.values().stream().filter(matches).toList()) {
      inFlight.remove(flight.shipment().sequence());
      flight.forEach(item -> states.requeue(item.due(), true), log::requeue);
    }
  }

  /** Handles a restart of the peer. All waits fail if it may have lost acknowledged data. */
  public void peerRestarted() {
    if (disk.mayLose()) {
      disk.peerRestarted();
      backlog.failAll();
      backlog.endWaits();
    }
  }

  /** Stops sending some functions, also what is in flight. Waits for them fail. */
  public void dropFunctions(Predicate<String> functions) {
    for (Queued each : backlog.elements().stream()
        .filter(queued -> functions.test(queued.function()))
        .toList()) {
      if (each instanceof Queued.State state) {
        states.drop(state);
      } else if (!each.isSettled) {
        log.drop((Queued.Entry) each);
      }
    }
    gaps.close(functions);
    backlog.endWaits();
  }

  /**
   * Waits for all matching changes that are now queued or in flight, and has them sent without a pause.
   *
   * @param over receives true once all are acknowledged, whether saved or not, or false if the stream breaks first or some are dropped or refused
   */
  public void whenAcknowledged(Predicate<CrdtKey> matches, Consumer<Boolean> over) {
    whenAcknowledged(matches, true, over);
  }

  /** Like the method above. A wait that is not urgent does not affect what is sent, or when. */
  public void whenAcknowledged(
      Predicate<CrdtKey> matches, boolean isUrgent, Consumer<Boolean> over) {
    backlog.await(matches, isUrgent, over);
  }

  /**
   * Brings {@link #mayLose} up to date. That takes a round trip if it is true now.
   *
   * @param answered receives false if the stream breaks or the peer restarts first
   */
  public void checkDisk(Consumer<Boolean> answered) {
    disk.check(lastSequence, answered);
  }

  /** Like {@link #checkDisk}, without a caller. */
  public void probeDisk() {
    if (!disk.isAwaited()) {
      checkDisk(hasAnswered -> {});
    }
  }

  /** Cancels a wait without calling its callback. */
  public void stopWaiting(Consumer<Boolean> over) {
    backlog.stopWaiting(over);
    disk.stopWaiting(over);
  }

  /** Returns true if a caller waits for the peer, which makes sending urgent. */
  public boolean isAwaited() {
    return backlog.hasUrgentWait() || disk.isAwaited();
  }

  /** Returns true if the peer may lose what it has acknowledged, because it cannot write to its disk. */
  public boolean mayLose() {
    return disk.mayLose();
  }

  /** Returns the number of CRDTs with unacknowledged changes. */
  public int unacknowledged() {
    return unacknowledgedKeys().size();
  }

  /** Returns the CRDTs with changes that are queued or in flight. */
  public Set<CrdtKey> unacknowledgedKeys() {
    Set<CrdtKey> keys = new HashSet<>();
    backlog.elements().forEach(each -> keys.addAll(each.keys()));
    return keys;
  }

  /** Returns when the batch was sent, or empty if it is not in flight. */
  public OptionalLong sentAtMs(long sequence) {
    Flight flight = inFlight.get(sequence);
    return flight == null ? OptionalLong.empty() : OptionalLong.of(flight.sentAtMs());
  }

  /** Returns the number of states in a batch that is in flight. */
  public int statesIn(long sequence) {
    Flight flight = inFlight.get(sequence);
    return flight == null ? 0 : flight.states();
  }

  /** Returns the tracker for the age of unacknowledged local updates. */
  public Undelivered undelivered() {
    return undelivered;
  }

  /** Returns the figures of the {@link #load} that have limits, in constant time. */
  public Occupancy occupancy() {
    return new Occupancy(log.unsentBytes(), inFlight.size(), states.transfers(), backlog.waits());
  }

  /** See {@link Load}. */
  public record Occupancy(long pendingBytes, int batches, int transfers, int waits) {}

  public Load load() {
    return new Load(
        log.unsentBytes(),
        unacknowledged(),
        (int) backlog.elements().stream().filter(Queued.State.class::isInstance).count(),
        inFlight.size(),
        states.transfers(),
        backlog.waits());
  }

  /**
   * The size of an outbox.
   *
   * @param pendingBytes the size of the unsent log entries
   * @param unacknowledged the CRDTs with changes that are queued or in flight
   * @param states the current states that are due or in flight
   * @param batches the batches that the peer has not acknowledged
   * @param transfers the CRDTs that are being sent in parts, or wait for a summary
   * @param waits the pending waits for acknowledgements
   *
   */
  public record Load(
      long pendingBytes, int unacknowledged, int states, int batches, int transfers, int waits) {}
}
