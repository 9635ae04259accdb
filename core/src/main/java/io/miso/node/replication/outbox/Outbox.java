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
   * A whole state and its version.
   *
   * @param isLive whether there is more than what a deletion or an end left
   */
  public record Snapshot(Crdt<?> state, long version, boolean isLive) {

    /** A state of which nothing is over. */
    public Snapshot(Crdt<?> state, long version) {
      this(state, version, state.isLive());
    }

    /** There is a copy, and the peer is to hear nothing of it. */
    public static Snapshot nothing(CrdtKey key) {
      return new Snapshot(key.type().empty(), 0);
    }
  }

  /**
   * The bounds of an outbox.
   *
   * @param window batches that may be unacknowledged
   * @param batchBytes of one batch; what is larger goes in parts
   * @param pendingBytes of all deltas that wait
   * @param resendMs after which a batch without an acknowledgement, and a question without an answer, goes out again
   */
  public record Bounds(int window, long batchBytes, long pendingBytes, long resendMs) {

    /** What a small delta that waits takes of the heap, with its names and all that is known of it. */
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

    /** Those of the settings, towards a peer that accepts frames of so many bytes. Sizes are estimates: encoded, text may take three times as much. */
    public static Bounds of(NodeSettings.Replication settings, long maxFrameBytes) {
      return new Bounds(
          settings.window(),
          Math.min(settings.batchBytes(), maxFrameBytes / 4),
          settings.pendingBytes(),
          settings.resendAfter().toMillis());
    }
  }

  private final Bounds bounds;
  private final Pending pending;
  private final Transfers transfers = new Transfers();
  private final InFlight inFlight = new InFlight();
  private final Known known = new Known();
  private final AcknowledgementWaiters waits = new AcknowledgementWaiters();
  private final LogShipper log;
  private final Undelivered undelivered;
  private final Packing packing;

  /** The fewest CRDTs that waited since {@link #shed} went through them. */
  private int fewest;

  /** Whether the peer acknowledged something that it could not write to its disk. */
  private boolean mayLose;

  private long abandoned;

  public Outbox(Bounds bounds, LogReview review) {
    this.bounds = bounds;
    this.log = new LogShipper(this, waits, review);
    this.undelivered = new Undelivered(log::oldestChanges);
    this.pending = new Pending(bounds.pendingBytes());
    this.packing = new Packing(bounds, pending, transfers, inFlight, waits, undelivered, log);
  }

  /** Returns the queue of log entries, which carries ordinary deltas and bulk transfers. */
  public LogShipper log() {
    return log;
  }

  /** A delta of local updates to send. */
  public void add(CrdtKey key, Delta delta) {
    undelivered.queued(key, delta.sinceMs());
    add(key, delta.state(), delta.versions());
  }

  /** Deltas that go in one batch, unless that has no room for them. */
  public void add(Map<CrdtKey, Delta> deltas) {
    deltas.forEach(this::add);
    if (deltas.size() > 1) {
      pending.bind(deltas.keySet());
    }
  }

  private void add(CrdtKey key, Crdt<?> delta, Versions versions) {
    pending.add(key, new Pending.Changes(delta, versions));
  }

  /** The full state is to be sent, as it is when its turn comes. */
  public void addFull(CrdtKey key) {
    pending.mark(key);
  }

  /**
   * Leaves to comparisons what waits of copies that are not in memory, beyond the oldest {@link Bounds#maxEvicted}: else a peer that is away or slow would
   * cost memory for each CRDT that ever changed. The peer is then known to have nothing of them, so a sync sends them whole.
   */
  public void shed(Predicate<CrdtKey> isHere) {
    fewest = Math.min(fewest, pending.size());
    if (pending.size() <= Math.max(bounds.maxEvicted(), fewest + fewest / 4)) {
      return;
    }
    // The acknowledgement of an earlier change must not pass for that of all.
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

  /** Of how many CRDTs something waits for a batch. */
  public int waiting() {
    return pending.size();
  }

  /** Returns the number of CRDTs that are queued by key, including those that wait for a summary. */
  public int waitingStates() {
    return pending.size() + pending.largeCount();
  }

  /** Which versions the peer is known to have. */
  public Known known() {
    return known;
  }

  /**
   * What to send next, where there is room for it and something waits.
   *
   * @param snapshots the latest full state of a CRDT; null where this node has no copy of it any more
   */
  public Optional<Outgoing> next(Function<CrdtKey, @Nullable Snapshot> snapshots, long nowMs) {
    return packing.next(snapshots, nowMs);
  }

  /** The peer has what this node had when it asked the question of this number. */
  public void answeredSame(CrdtKey key, long number) {
    transfers.question(key, number).ifPresent(question -> transferred(key, question));
  }

  /** The peer says what it has of a CRDT it was asked about; what it lacks is sent next. */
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

  /** The peer joined a batch, and keeps it; answers what it was, nothing where it is not one that is in flight. */
  public List<Item> acknowledge(long sequence) {
    return acknowledge(sequence, true);
  }

  /**
   * The peer took a batch; answers what was in it.
   *
   * @param isSaved false where the peer may lose it: it has it now, and is not known to
   */
  public List<Item> acknowledge(long sequence, boolean isSaved) {
    return acknowledge(sequence, isSaved, key -> false);
  }

  /**
   * As above, where the peer did not take all of a batch.
   *
   * @param refused what it did not take goes out no more: whoever waits for it waits in vain, and it is no longer taken for known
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
   * A batch cannot be sent at all: it no longer takes room in the window, and whoever waits for it waits in vain. What was in it is no
   * longer taken for known, so a later sync does not claim that the peer has it.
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

  /** What the peer should have acknowledged or answered long ago goes out again. */
  public void resendOverdue(long nowMs) {
    long overdueMs = nowMs - bounds.resendMs();
    inFlight.sentBefore(overdueMs).forEach(this::requeue);
    transfers.askedBefore(overdueMs).forEach(key -> requeueTransfer(key, false));
  }

  /** The stream broke: whatever is in flight waits again, and nobody waits for it any more. */
  public void streamLost() {
    streamReplaced();
    waits.lost();
  }

  /** Another stream takes the place of this one: whatever is in flight goes out on that, and who waits for it waits on. */
  public void streamReplaced() {
    inFlight.all().forEach(this::requeue);
    List.copyOf(transfers.active()).forEach(key -> requeueTransfer(key, false));
  }

  /** The peer was started again. Where it may have lost what it acknowledged, whoever waits for the rest waits in vain. */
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

  /** Which of the parts arrived, the peer will say. */
  private void requeueTransfer(CrdtKey key, boolean sent) {
    transfers.end(key);
    addFull(key);
    waits.requeued(key);
    undelivered.transferRequeued(key, sent);
  }

  /** What matches is no longer sent, not even again, and no longer taken for known. */
  public void drop(Predicate<CrdtKey> matches) {
    known.coverage().endIf(function -> true);
    known.forgetIf(matches);
    dropUnsent(matches);
  }

  /** Whole states that match and that wait are not sent; whoever waits for them waits in vain. */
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
   * Waits for everything that waits or is in flight now and matches.
   *
   * @param over told true once all of it is acknowledged, false where the stream breaks before, or some of it is dropped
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

  /** The peer is to have these versions, or later ones: what it is not known to have, and what is not on its way either, goes in full. */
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

  /** Which version the peer will have, if it has some version before. */
  private void advance(Map<CrdtKey, Long> reached, CrdtKey key, Versions more) {
    long before = reached.getOrDefault(key, known.version(key));
    if (more.isKnown() && more.from() <= before) {
      reached.put(key, Math.max(before, more.to()));
    }
  }

  /** Ends a wait without telling. */
  public void stopWaiting(Consumer<Boolean> over) {
    waits.stop(over);
  }

  /** Whether somebody waits for the peer, so that what is to be sent is urgent. */
  public boolean isAwaited() {
    return !waits.isEmpty();
  }

  /** CRDTs with something unacknowledged. */
  public int unacknowledged() {
    return unacknowledgedKeys().size();
  }

  /** CRDTs with something queued or on its way. */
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

  /** When the batch was sent; empty where it is not unacknowledged. */
  public OptionalLong sentAtMs(long sequence) {
    return inFlight.sentAtMs(sequence);
  }

  /** Returns the number of states in a batch that is in flight. */
  public int statesIn(long sequence) {
    return inFlight.states(sequence);
  }

  /** How long local updates have been on their way. */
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
   * How much an outbox holds.
   *
   * @param pendingBytes of deltas that wait
   * @param unacknowledged CRDTs with something queued or on its way
   * @param byKey those of them that are not only in log entries, and so have state of their own
   * @param batches that the peer has not acknowledged
   * @param transfers on their way in parts, or asked about
   * @param waits of those who want to know when the peer has something
   * @param known CRDTs of which the peer is known to have some version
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
