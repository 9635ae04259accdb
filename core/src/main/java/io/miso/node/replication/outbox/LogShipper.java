package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.ReceivedBatch;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.log.LogWriter;
import io.miso.node.replication.outbox.LogQueue.Queued;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Ships log entries to one peer. Records that cannot travel in their entry are <i>spilled</i>: moved to the
 * outbox's queue by key, which sends current states and can split them. Pure.
 */
public final class LogShipper {

  /** A batch may exceed this by one entry. */
  private static final int MAX_BATCH_RECORDS = 10_000;

  private final Outbox outbox;
  private final AcknowledgementWaiters waits;
  private final LogReview review;
  private final LogQueue queue = new LogQueue();
  private final Gaps gaps = new Gaps();

  LogShipper(Outbox outbox, AcknowledgementWaiters waits, LogReview review) {
    this.review = review;
    this.outbox = outbox;
    this.waits = waits;
  }

  public LogQueue queue() {
    return queue;
  }

  public Gaps gaps() {
    return gaps;
  }

  /** Queues an entry, and returns its position. */
  public long append(LogEntry entry) {
    // A delta by key must not follow the tombstone of its replica.
    for (int i = 0; outbox.waiting() > 0 && i < entry.size(); i++) {
      if (entry.kind(i) == LogRecord.Kind.TOMBSTONE && outbox.hasDelta(entry.key(i))) {
        outbox.addFull(entry.key(i));
      }
    }
    return queue.append(entry);
  }

  /** Brings the queue back within its bound, by dropping the unsent entries of the functions that have most. A scan replaces them. */
  public void trim() {
    if (queue.unsentBytes() <= outbox.bounds().pendingBytes()) {
      return;
    }
    Map<String, Long> bytes = new TreeMap<>();
    queue.unsent().stream()
        .map(Queued::entry)
        .filter(entry -> !entry.isBulk())
        .forEach(entry -> bytes.merge(entry.function(), entry.heapBytes(), Long::sum));
    bytes.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .takeWhile(largest -> queue.unsentBytes() > outbox.bounds().pendingBytes() / 2)
        .forEachOrdered(largest -> dropUnsent(largest.getKey()));
  }

  /** An entry that a caller waits for is spilled instead. */
  private void dropUnsent(String function) {
    for (Queued each : queue.unsent()) {
      LogEntry entry = each.entry();
      if (!entry.function().equals(function) || entry.isBulk()) {
        continue;
      }
      if (waits.isUrgent(each.position())) {
        spill(each);
      } else {
        queue.remove(each.position());
        gaps.add(entry.key(0), entry.oldestMs(), entry.size());
        outbox.listener().overflowed(function);
        waits.entryFailed(each.position(), entry.keys());
      }
    }
  }

  /** Leaves an entry, and all earlier and later changes of its function, to a scan. The peer must be offline. */
  public void replaceByScan(LogEntry latest) {
    dropUnsent(latest.function());
    gaps.add(latest.key(0), latest.oldestMs(), Integer.MAX_VALUE);
    outbox.listener().overflowed(latest.function());
  }

  boolean hasUnsent() {
    return queue.firstUnsent() != null;
  }

  /** Returns the next entries that fit into a batch, and counts them as sent. */
  List<Queued> take(long packedBytes, long nowMs) {
    List<Queued> taken = new ArrayList<>();
    long maxBytes = Math.min(outbox.bounds().batchBytes(), ReceivedBatch.MAX_ENCODED_BYTES / 2);
    long bytes = packedBytes;
    int records = 0;
    int waitingBefore = outbox.waiting();
    for (Queued next = queue.firstUnsent();
        next != null
            && records < MAX_BATCH_RECORDS
            && outbox.waiting() - waitingBefore < LogEntry.MAX_RECORDS;
        next = queue.firstUnsent()) {
      if (next.entry().weight() > outbox.bounds().batchBytes()) {
        spill(withoutOutdated(next, nowMs));
        continue;
      }
      long size = next.entry().wireWeight();
      if (bytes > 0 && bytes + size > maxBytes) {
        break;
      }
      Queued current = withoutOutdated(next, nowMs);
      if (current.entry().size() == 0 && !current.entry().isBulk()) {
        queue.remove(current.position());
        waits.entrySettled(current.position());
      } else {
        queue.sent(current.position());
        taken.add(current);
        bytes += size;
        records += current.entry().size();
      }
    }
    return taken;
  }

  private Queued withoutOutdated(Queued queued, long nowMs) {
    BitSet outdated = review.outdated(queued.entry(), nowMs);
    if (outdated.isEmpty()) {
      return queued;
    }
    List<LogRecord> all = queued.entry().records();
    // A transaction stays together, in one queue or the other.
    for (int i = 1; i < all.size(); i++) {
      outdated.set(i, outdated.get(i) || (all.get(i).joinsPrevious() && outdated.get(i - 1)));
    }
    for (int i = all.size() - 1; i > 0; i--) {
      outdated.set(i - 1, outdated.get(i - 1) || (all.get(i).joinsPrevious() && outdated.get(i)));
    }
    List<LogRecord> spilled = new ArrayList<>();
    List<LogRecord> remaining = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      (outdated.get(i) ? spilled : remaining).add(all.get(i));
    }
    spill(queued, spilled);
    Queued rest = new Queued(queued.position(), queued.entry().with(remaining), queued.again());
    queue.enqueue(rest);
    return rest;
  }

  /** Spills an entry whose batch turned out to be too large for the peer. */
  void spillSent(long position) {
    Queued queued = queue.remove(position);
    if (queued != null) {
      spill(queued);
    }
  }

  private void spill(Queued queued) {
    spill(queued, queued.entry().records());
    queue.remove(queued.position());
    waits.entrySettled(queued.position());
  }

  private void spill(Queued from, List<LogRecord> records) {
    if (from.entry().isBulk()) {
      records.forEach(record -> outbox.addFull(record.key()));
    } else {
      LogWriter.forEachTransaction(records, outbox::add);
    }
    List<CrdtKey> keys = records.stream().map(LogRecord::key).toList();
    // The queue by key would send the delta of a replica that is gone.
    keys.stream().filter(review::isAbsent).forEach(outbox::addFull);
    if (from.again()) {
      keys.forEach(outbox.undelivered()::sentBefore);
    }
    waits.spilled(from.position(), keys);
  }

  /** Settles an entry that the peer acknowledged. */
  void acknowledge(long position, Predicate<CrdtKey> refused) {
    Queued queued = queue.remove(position);
    if (queued == null) {
      return;
    }
    LogEntry entry = queued.entry();
    BitSet untaken = new BitSet(0);
    List<CrdtKey> untakenKeys = new ArrayList<>(0);
    for (int i = 0; i < entry.size(); i++) {
      if (refused.test(entry.key(i))) {
        untaken.set(i);
        untakenKeys.add(entry.key(i));
        outbox.listener().refused(entry.key(i));
      }
    }
    if (!untaken.isEmpty()) {
      waits.entryFailed(position, untakenKeys);
    }
    if (!entry.isBulk()) {
      outbox.undelivered().delivered(entry, untaken);
    }
    waits.entrySettled(position);
  }

  /** Removes the entries of some functions. Waits for them fail. */
  void drop(Predicate<String> functions) {
    for (Queued each : List.copyOf(queue.unacknowledged())) {
      if (functions.test(each.entry().function())) {
        queue.remove(each.position());
        waits.entryFailed(each.position(), each.entry().keys());
      }
    }
    gaps.close(functions);
  }

  /** Returns the oldest change of each unacknowledged entry and of each gap, with its time. */
  Stream<Map.Entry<CrdtKey, Long>> oldestChanges() {
    return Stream.concat(
        gaps.oldestChanges(),
        queue.unacknowledged().stream()
            .map(Queued::entry)
            .filter(entry -> !entry.isBulk())
            .map(entry -> Map.entry(entry.key(0), entry.oldestMs())));
  }
}
