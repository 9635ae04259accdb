package io.miso.node.replication.position;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeReader;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one peer the replicas that have changed after a number, as compressed log entries, one function after the other. Only a few ranges are in memory at a
 * time. A cursor outlives a broken stream, so a scan resumes at the first unacknowledged range. Pure.
 */
final class Scans {
  private static final Logger LOG = LoggerFactory.getLogger(Scans.class);

  /** Reading this many ranges keeps the peer's actor from other work for some tens of milliseconds. */
  private static final int RANGES_PER_SLICE = 5;

  /** The replicas that are examined for one range, however few of them have changed. */
  private static final int MAX_WORK_PER_RANGE = 20_000;

  /** For a larger state it pays to ask the peer what it has. */
  private static final long MAX_INLINE_WEIGHT = 64 * 1024;

  /** One scan, until all its ranges are queued. */
  final class Scan {
    private final String function;
    private final ChangeCursor.Selection selection;
    private final Runnable queued;
    private @Nullable ChangeReader reader;
    private long ranges;
    private long records;
    private boolean isRead;

    private Scan(String function, ChangeCursor.Selection selection, Runnable queued) {
      this.function = function;
      this.selection = selection;
      this.queued = queued;
    }

    private void readSlice(long nowMs) {
      ChangeReader changes = reader == null
          ? new ChangeReader(copies.changes(function, selection, nowMs), MAX_WORK_PER_RANGE)
          : reader;
      reader = changes;
      long maxWeight = LogEntry.maxWeight(outbox.bounds().batchBytes());
      long weight = 0;
      BooleanSupplier isSettled = null;
      for (int i = 0;
          i < RANGES_PER_SLICE
              && !isRead
              && (i == 0 || weight + maxWeight <= outbox.bounds().batchBytes());
          i++) {
        List<LogRecord> range = readRange(changes, maxWeight, nowMs);
        isRead = changes.isDone();
        if (!range.isEmpty() || (isRead && ranges > 0)) {
          LogEntry entry = LogEntry.ofBulk(range, progress(changes));
          weight += entry.weight();
          isSettled = outbox.log().appendRange(entry);
          count(range);
        }
      }
      if (isSettled != null) {
        slices.add(isSettled);
      }
    }

    private void count(List<LogRecord> range) {
      records += range.size();
      if (++ranges == 2) {
        LOG.info(
            "{} is behind on function '{}'; scanning about {} CRDTs for changes",
            peer,
            function,
            copies.count(function));
      }
      if (isRead && ranges >= 2) {
        LOG.info("the scan of function '{}' for {} is complete: {} CRDTs", function, peer, records);
      }
    }

    private BulkProgress progress(ChangeReader changes) {
      return BulkProgress.newBuilder()
          .setFunction(function)
          .setSent(changes.passed())
          .setTotal(Math.max(changes.passed(), copies.count(function)))
          .setLast(isRead)
          .build();
    }

    private List<LogRecord> readRange(ChangeReader changes, long maxWeight, long nowMs) {
      List<LogRecord> range = new ArrayList<>();
      changes.read(LogEntry.MAX_RECORDS, maxWeight, (key, room) -> {
        LogRecord record = read(key, nowMs);
        if (record == null) {
          return 0;
        }
        if (record.weight() > Math.min(MAX_INLINE_WEIGHT, maxWeight)) {
          outbox.addFull(key);
          return 0;
        }
        if (record.weight() > room) {
          return ChangeReader.NO_ROOM;
        }
        range.add(record);
        return record.weight();
      });
      return range;
    }

    /** Returns null if the peer does not need the replica. */
    private @Nullable LogRecord read(CrdtKey key, long nowMs) {
      Outbox.Snapshot snapshot = copies.snapshot(key);
      if (snapshot == null || snapshot.state().isEmpty()) {
        return null;
      }
      // An evicted replica has not been compared with the clock.
      boolean isLive =
          snapshot.isLive() && !(selection.onlyTombstones() && hasExpired.test(snapshot.state()));
      return isLive && selection.onlyTombstones()
          ? null
          : new LogRecord(
              key,
              isLive ? LogRecord.Kind.STATE : LogRecord.Kind.TOMBSTONE,
              new Delta(snapshot.state(), nowMs, Versions.upTo(snapshot.version())),
              false);
    }
  }

  private final Outbox outbox;
  private final Copies copies;
  private final String peer;
  private final Predicate<Crdt<?>> hasExpired;
  private final List<Scan> scans = new ArrayList<>();

  /** For each unacknowledged slice, a test of whether its last range has left the outbox. */
  private final Deque<BooleanSupplier> slices = new ArrayDeque<>();

  Scans(Outbox outbox, Copies copies, String peer, Predicate<Crdt<?>> hasExpired) {
    this.outbox = outbox;
    this.copies = copies;
    this.peer = peer;
    this.hasExpired = hasExpired;
  }

  /** @param queued runs once the outbox has everything */
  Scan start(String function, ChangeCursor.Selection selection, Runnable queued) {
    Scan scan = new Scan(function, selection, queued);
    scans.add(scan);
    return scan;
  }

  boolean isEmpty() {
    return scans.isEmpty();
  }

  void cancel(Scan scan) {
    scans.remove(scan);
  }

  /**
   * Queues the next slice if there is room for it. Returns true if it should be called again soon.
   *
   * @param full the functions of which the peer takes only tombstones
   */
  boolean advance(Fullness full, long nowMs) {
    for (Scan scan = next(full); scan != null && hasRoom(); scan = next(full)) {
      scan.readSlice(nowMs);
      if (!scan.isRead) {
        return hasRoom();
      }
      scans.remove(scan);
      scan.queued.run();
    }
    return false;
  }

  private @Nullable Scan next(Fullness full) {
    for (Scan scan : scans) {
      if (!full.includes(scan.function) || scan.selection.onlyTombstones()) {
        return scan;
      }
    }
    return null;
  }

  private boolean hasRoom() {
    slices.removeIf(BooleanSupplier::getAsBoolean);
    return slices.size() < Math.max(1, outbox.bounds().window() - 1)
        && outbox.waitingStates() < LogEntry.MAX_RECORDS;
  }

  /** Returns the progress of a scan that has sent something and has more to read, if there is one. */
  Optional<BulkTransfer> status() {
    for (Scan scan : scans) {
      if (scan.reader != null && scan.ranges > 0) {
        BulkProgress progress = scan.progress(scan.reader);
        return Optional.of(BulkTransfer.newBuilder()
            .setFunction(scan.function)
            .setDone(progress.getSent())
            .setTotal(progress.getTotal())
            .build());
      }
    }
    return Optional.empty();
  }
}
