package io.miso.node.replication.outbox;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.ReceivedStates;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.log.LogWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The log entries for one peer, which are sent in order. Peers share the encoded entries, so the queue has no state per CRDT. Pure. */
public final class LogQueue {

  /** A batch may exceed this by one entry. */
  private static final int MAX_BATCH_RECORDS = 10_000;

  /** Between rounds, fewer new bytes are not worth a compaction. */
  private static final long MIN_COMPACTED_BYTES = 64 * 1024;

  private static final long MAX_COMPACTED_WEIGHT = 16 << 20;

  private final Outbox.Bounds bounds;
  private final boolean compacts;
  private final Backlog backlog;
  private final DueStates states;
  private final LogReview review;
  private final Outbox.Listener listener;
  private final Gaps gaps;
  private final Undelivered undelivered;
  private final NavigableSet<Queued.Entry> unsent = new TreeSet<>(Queued.ORDER);

  /** The parts of split deltas that are in flight. */
  private final Set<Queued.Entry> sentParts = new HashSet<>();

  /** The heap of the unsent entries, apart from the ranges of scans, which have their own bound. */
  private long unsentBytes;

  /** The share of {@link #unsentBytes} that no compaction has produced. */
  private long newBytes;

  /** True from the first batch of a round until the queue is empty or the stream breaks. */
  private boolean isInRound;

  LogQueue(
      Outbox.Bounds bounds,
      boolean compacts,
      Backlog backlog,
      DueStates states,
      LogReview review,
      Outbox.Listener listener,
      Gaps gaps,
      Undelivered undelivered) {
    this.bounds = bounds;
    this.compacts = compacts;
    this.backlog = backlog;
    this.states = states;
    this.review = review;
    this.listener = listener;
    this.gaps = gaps;
    this.undelivered = undelivered;
  }

  public Gaps gaps() {
    return gaps;
  }

  boolean isEmpty() {
    return unsent.isEmpty();
  }

  long unsentBytes() {
    return unsentBytes;
  }

  /** Returns true if the unsent entries have at most a size, and can be sent as they are encoded. */
  boolean isReadyToSend(long maxBytes, long nowMs) {
    if (compacts || unsentBytes > maxBytes) {
      return false;
    }
    for (Queued.Entry each : unsent) {
      if (review.isNeeded(each.entry, nowMs)) {
        return false;
      }
    }
    return true;
  }

  /** Queues an entry of local changes. It is split if this peer takes smaller batches than others. */
  public void append(LogEntry entry) {
    long position = backlog.nextPosition();
    List<LogEntry> entries = entry.weight() <= bounds.transactionBytes()
        ? List.of(entry)
        : LogWriter.write(
            entry.function(), entry.records(), bounds.batchBytes(), bounds.transactionBytes());
    entries.forEach(each -> add(new Queued.Entry(position, each, false)));
  }

  /** Queues a range of a scan. Returns a test that is true once the range is acknowledged or dropped. */
  public BooleanSupplier appendRange(LogEntry range) {
    Queued.Entry queued = new Queued.Entry(backlog.nextPosition(), range, false);
    add(queued);
    return () -> queued.isSettled;
  }

  private void add(Queued.Entry queued) {
    backlog.add(queued);
    addUnsent(queued);
  }

  private void addUnsent(Queued.Entry queued) {
    if (unsent.add(queued)) {
      count(queued, 1);
    }
  }

  private void removeUnsent(Queued.Entry queued) {
    if (unsent.remove(queued)) {
      count(queued, -1);
    }
  }

  private void count(Queued.Entry queued, int sign) {
    long bytes = queued.entry.isBulk() ? 0 : sign * queued.entry.heapBytes();
    unsentBytes += bytes;
    newBytes += queued.isCompacted ? 0 : bytes;
    assert 0 <= newBytes && newBytes <= unsentBytes && (unsentBytes == 0 || !unsent.isEmpty())
        : "wrong size of the unsent entries";
  }

  private void remove(Queued.Entry queued) {
    removeUnsent(queued);
    sentParts.remove(queued);
    backlog.remove(queued);
  }

  /** Removes an entry that the peer will not get, and the rest of its delta if it is a part. Waits for it fail. */
  void drop(Queued.Entry queued) {
    backlog.fail(queued, queued.keys());
    remove(queued);
    removeLaterParts(queued);
  }

  /** Keeps the removals of a delta from a peer that lacks some of its writes. The peer gets the replica's whole state instead. */
  private void removeLaterParts(Queued.Entry lost) {
    if (lost.entry.isPart()) {
      unsent.tailSet(lost, false).stream()
          .filter(each -> each.entry.isPartOfSameDelta(lost.entry))
          .toList()
          .forEach(this::remove);
    }
  }

  /** Returns the next entries that fit into a batch, and counts them as sent. */
  List<Queued.Entry> take(Outbox.Snapshots snapshots, long nowMs) {
    if (compacts && newBytes > 0 && (!isInRound || 2 * newBytes >= unsentBytes)) {
      compact();
    }
    List<Queued.Entry> taken = new ArrayList<>();
    Set<CrdtKey> replaced = new HashSet<>();
    long bytes = 0;
    int records = 0;
    while (!unsent.isEmpty()
        && !awaitsWrites()
        && records < MAX_BATCH_RECORDS
        && (taken.isEmpty() || replaced.size() < LogEntry.MAX_RECORDS)
        && fits(unsent.first().entry, bytes)) {
      Queued.Entry next = unsent.first();
      replaceOutdated(next, replaced, snapshots, nowMs);
      if (!next.isSettled && fits(next.entry, bytes)) {
        removeUnsent(next);
        if (next.entry.isPart()) {
          sentParts.add(next);
        }
        taken.add(next);
        bytes += next.entry.wireWeight();
        records += next.entry.size();
      } else if (!next.isSettled) {
        break;
      }
    }
    isInRound = !unsent.isEmpty();
    return taken;
  }

  private boolean fits(LogEntry entry, long packedBytes) {
    long maxBytes = Math.min(bounds.batchBytes(), ReceivedStates.MAX_COMPRESSED_BYTES / 2);
    return packedBytes == 0 || packedBytes + entry.wireWeight() <= maxBytes;
  }

  /** Returns true if the next entry has the removals of a split delta, whose writes the peer may still refuse. */
  boolean awaitsWrites() {
    if (sentParts.isEmpty() || unsent.isEmpty()) {
      return false;
    }
    LogEntry next = unsent.first().entry;
    return next.isPart()
        && next.kind(0) == LogRecord.Kind.REMOVALS
        && sentParts.stream()
            .anyMatch(sent ->
                sent.entry.kind(0) == LogRecord.Kind.PART && sent.entry.isPartOfSameDelta(next));
  }

  /**
   * Replaces each outdated record by the current state of its replica. A small state stays in the entry, so that its transaction stays whole.
   *
   * @param replaced the replicas whose current states the batch has already, or that are due
   */
  private void replaceOutdated(
      Queued.Entry queued, Set<CrdtKey> replaced, Outbox.Snapshots snapshots, long nowMs) {
    BitSet outdated = review.outdated(queued.entry, nowMs);
    if (outdated.isEmpty()) {
      return;
    }
    removeLaterParts(queued);
    List<LogRecord> records = queued.entry.records();
    List<LogRecord> current = new ArrayList<>(records.size());
    long weight = queued.entry.weight();
    long room =
        (weight > bounds.batchBytes() ? bounds.transactionBytes() : bounds.batchBytes()) - weight;
    for (int i = 0; i < records.size(); i++) {
      LogRecord record = records.get(i);
      if (!outdated.get(i)) {
        current.add(record);
        continue;
      }
      room += record.weight();
      for (CrdtKey key : review.withPredecessors(record.key())) {
        LogRecord state =
            replaced.contains(key) ? null : currentState(queued, record, key, snapshots);
        if (state == null) {
          continue;
        }
        replaced.add(key);
        if (state.weight() <= Math.min(room, bounds.directBytes())) {
          current.add(state);
          room -= state.weight();
        } else {
          addState(queued, key, record.delta().sinceMs());
        }
      }
    }
    if (current.isEmpty() && !queued.entry.isBulk()) {
      remove(queued);
    } else {
      removeUnsent(queued);
      queued.entry = queued.entry.with(current);
      queued.hasStates = true;
      addUnsent(queued);
    }
  }

  /** Returns null if there is nothing to send. Waits fail if this node has dropped the replica. */
  private @Nullable LogRecord currentState(
      Queued.Entry queued, LogRecord outdated, CrdtKey key, Outbox.Snapshots snapshots) {
    Outbox.Snapshot snapshot = snapshots.of(key);
    if (snapshot == null) {
      backlog.fail(queued, List.of(key));
    }
    return snapshot == null || snapshot.state().isEmpty()
        ? null
        : new LogRecord(
            key,
            snapshot.isLive() ? LogRecord.Kind.STATE : LogRecord.Kind.TOMBSTONE,
            new Delta(
                snapshot.state(), outdated.delta().sinceMs(), Versions.upTo(snapshot.version())),
            outdated.joinsPrevious());
  }

  private void addState(Queued.Entry replaced, CrdtKey key, long sinceMs) {
    long localSinceMs = replaced.entry.isBulk() ? Queued.State.NOT_LOCAL : sinceMs;
    states.add(new Queued.State(replaced.position, key, localSinceMs, replaced.isResent));
  }

  /** Settles an entry of an acknowledged batch. */
  void acknowledged(Queued.Entry queued, Predicate<CrdtKey> refused) {
    remove(queued);
    LogEntry entry = queued.entry;
    boolean countsAsLag = !entry.isBulk() && !hasOtherParts(queued);
    List<CrdtKey> refusedKeys = new ArrayList<>(0);
    for (int i = 0; i < entry.size(); i++) {
      if (refused.test(entry.key(i))) {
        refusedKeys.add(entry.key(i));
        listener.refused(entry.key(i));
      } else if (countsAsLag) {
        undelivered.delivered(entry.function(), entry.sinceMs(i));
      }
    }
    if (!refusedKeys.isEmpty()) {
      backlog.fail(queued, refusedKeys);
      removeLaterParts(queued);
    }
  }

  private boolean hasOtherParts(Queued.Entry part) {
    return part.entry.isPart()
        && Stream.concat(sentParts.stream(), Stream.ofNullable(unsent.higher(part)))
            .anyMatch(each -> each.entry.isPartOfSameDelta(part.entry));
  }

  /** Queues an entry of an unacknowledged batch again. */
  void requeue(Queued.Entry queued) {
    sentParts.remove(queued);
    queued.isResent = true;
    addUnsent(queued);
  }

  /** Makes the next batch the first of a round. */
  void endRound() {
    isInRound = false;
  }

  public boolean isOverfull() {
    return unsentBytes > bounds.pendingBytes();
  }

  /** Brings the queue back within its bound: by a compaction, or else by dropping the unsent entries of the functions that have most. */
  public void trim() {
    if (compacts && isCompactionDue()) {
      compact();
    }
    if (isOverfull()) {
      // One large change must not cost the other changes their order.
      unsentChanges()
          .filter(each -> each.entry.isPart() || each.entry.isOversized())
          .toList()
          .forEach(this::replaceByStates);
    }
    if (!isOverfull()) {
      return;
    }
    Map<String, Long> bytes = new TreeMap<>();
    unsentChanges()
        .forEach(each -> bytes.merge(each.function(), each.entry.heapBytes(), Long::sum));
    bytes.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .takeWhile(largest -> unsentBytes > bounds.pendingBytes() / 2)
        .forEachOrdered(largest -> dropUnsent(largest.getKey()));
    backlog.endWaits();
  }

  /** Leaves an entry, and all earlier and later changes of its function, to a scan. The peer must be offline. */
  public void replaceByScan(LogEntry latest) {
    dropUnsent(latest.function());
    gaps.add(latest.key(0), latest.oldestMs(), Integer.MAX_VALUE);
    listener.overflowed(latest.function());
    backlog.endWaits();
  }

  /** Leaves all unsent changes to scans, and drops the ranges of earlier scans, which the caller must have cancelled. */
  public void dropAll() {
    unsentChanges().map(Queued::function).distinct().toList().forEach(this::dropUnsent);
    List.copyOf(unsent).forEach(this::drop);
    backlog.endWaits();
  }

  /** Leaves a function's unsent changes to a scan. Those that a caller waits for, and split deltas, become due states instead. */
  private void dropUnsent(String function) {
    for (Queued.Entry each :
        unsentChanges().filter(queued -> queued.function().equals(function)).toList()) {
      LogEntry entry = each.entry;
      if (entry.isPart() || backlog.isUrgent(each)) {
        replaceByStates(each);
      } else {
        drop(each);
        gaps.add(entry.key(0), entry.oldestMs(), entry.size());
        listener.overflowed(function);
      }
    }
  }

  private void replaceByStates(Queued.Entry queued) {
    LogEntry entry = queued.entry;
    for (int i = 0; i < entry.size(); i++) {
      long sinceMs = entry.sinceMs(i);
      review.withPredecessors(entry.key(i)).forEach(key -> addState(queued, key, sinceMs));
    }
    remove(queued);
  }

  private Stream<Queued.Entry> unsentChanges() {
    return unsent.stream().filter(each -> !each.entry.isBulk());
  }

  /** A compaction encodes the whole queue again, so a fixed share of the queue has to be new. */
  private boolean isCompactionDue() {
    return unsentBytes > bounds.pendingBytes()
        ? 4 * newBytes >= unsentBytes
        : 2 * newBytes >= unsentBytes && newBytes >= MIN_COMPACTED_BYTES;
  }

  /** Joins the unsent changes of each key. The rest of a split delta stays as it is while some parts are in flight. */
  private void compact() {
    Map<String, List<Queued.Entry>> byFunction = new LinkedHashMap<>();
    for (Queued.Entry each : unsent) {
      each.isCompacted = true;
      if (!each.entry.isBulk()
          && sentParts.stream().noneMatch(sent -> sent.entry.isPartOfSameDelta(each.entry))) {
        byFunction.computeIfAbsent(each.function(), same -> new ArrayList<>()).add(each);
      }
    }
    newBytes = 0;
    byFunction.values().forEach(this::compactInRuns);
  }

  /** Decoded records take far more heap than encoded ones, so each run has a limited weight. A split delta stays in one run. */
  private void compactInRuns(List<Queued.Entry> entries) {
    int from = 0;
    long weight = 0;
    for (int to = 1; to <= entries.size(); to++) {
      LogEntry last = entries.get(to - 1).entry;
      weight += last.weight();
      if (to == entries.size()
          || (weight >= MAX_COMPACTED_WEIGHT && !last.isPartOfSameDelta(entries.get(to).entry))) {
        if (to - from > 1) {
          compact(entries.subList(from, to));
        }
        from = to;
        weight = 0;
      }
    }
  }

  private void compact(List<Queued.Entry> entries) {
    Compaction compaction = new Compaction();
    long lastResent = 0;
    boolean hasStates = false;
    for (Queued.Entry each : entries) {
      compaction.add(each.position, each.entry.records());
      lastResent = each.isResent ? each.position : lastResent;
      hasStates |= each.hasStates;
      remove(each);
    }
    for (LogEntry entry :
        LogWriter.write(entries.get(0).function(), compaction.records(), bounds.batchBytes())) {
      long position = compaction.position(entry.key(0));
      Queued.Entry queued = new Queued.Entry(position, entry, position <= lastResent);
      queued.hasStates = hasStates;
      queued.isCompacted = true;
      add(queued);
    }
  }
}
