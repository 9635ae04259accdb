package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Gaps;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a peer's {@link Gaps}: streams the replicas of one function after the other, in key order, as
 * compressed log entries. A partial transfer skips the replicas of which no change was dropped. Only a few ranges are in memory at a time. The cursor outlives a broken stream, so a
 * transfer resumes at the first unacknowledged range. It pauses while the peer is full, and leaves refused
 * states to anti-entropy.
 */
final class BulkTransfers {

  private static final Logger LOG = LoggerFactory.getLogger(BulkTransfers.class);

  /** Reading this many ranges keeps the peer's actor from other work for some tens of milliseconds. */
  private static final int RANGES_PER_SLICE = 5;

  /** For a larger state it pays to ask the peer what it has. */
  private static final long MAX_INLINE_WEIGHT = 64 * 1024;

  private final class Transfer implements Consumer<Boolean> {
    private final String function;
    private final long generation;
    private final long number = ++started;
    private final long total;
    private final Iterator<Copies.Copy> cursor;

    /** Selects the keys of a partial transfer; null if the transfer is whole. */
    private final @Nullable Predicate<CrdtKey> selection;

    /** The last position of each unacknowledged slice. */
    private final Deque<Long> slices = new ArrayDeque<>();

    private @Nullable LogRecord next;
    private long read;
    private boolean isRead;
    private boolean awaitsPeer;
    private long abandonedBefore;

    private Transfer(String function) {
      this.function = function;
      this.generation = gaps.generation(function);
      this.selection = gaps.beginTransfer(function, isCovered(function)).orElse(null);
      this.total = copies.count(function);
      this.cursor = copies.scan(function);
    }

    private boolean hasRoom() {
      slices.removeIf(outbox.log().queue()::isSettled);
      return slices.size() < Math.max(1, outbox.bounds().window() - 1)
          && outbox.waitingStates() < LogEntry.MAX_RECORDS;
    }

    private void readSlice(long nowMs) {
      long weight = 0;
      long position = 0;
      long maxWeight = LogEntry.maxWeight(outbox.bounds().batchBytes());
      for (int i = 0;
          i < RANGES_PER_SLICE
              && !isRead
              && (i == 0 || weight + maxWeight <= outbox.bounds().batchBytes());
          i++) {
        LogEntry range = readRange(maxWeight, nowMs);
        weight += range.weight();
        position = outbox.log().append(range);
      }
      slices.add(position);
    }

    private LogEntry readRange(long maxWeight, long nowMs) {
      List<LogRecord> records = new ArrayList<>();
      long weight = 0;
      for (int i = 0; i < LogEntry.MAX_RECORDS && (next != null || cursor.hasNext()); i++) {
        Copies.Copy replica = next == null ? cursor.next() : copies.of(next.key());
        // The first replica was read for the last range, and may have been deleted since.
        replica = i == 0 && next == null && replica != null ? copies.of(replica.key()) : replica;
        read += next == null ? 1 : 0;
        next = replica == null
            ? null
            : toRecord(replica, Math.min(MAX_INLINE_WEIGHT, maxWeight), nowMs);
        if (next != null) {
          weight += next.weight();
          if (weight > maxWeight) {
            break;
          }
          records.add(next);
          next = null;
        }
      }
      isRead = next == null && !cursor.hasNext();
      return LogEntry.ofBulk(
          records,
          BulkProgress.newBuilder()
              .setFunction(function)
              .setSent(read)
              .setTotal(Math.max(read, total))
              .setLast(isRead)
              .build());
    }

    /** Returns null if the peer does not need the replica, or gets it by key. */
    private @Nullable LogRecord toRecord(Copies.Copy replica, long maxWeight, long nowMs) {
      if (selection != null && !selection.test(replica.key())) {
        return null;
      }
      Outbox.Snapshot snapshot = replica.snapshot();
      if (snapshot.state().isEmpty()
          || (!snapshot.isLive()
              && outbox.known().has(replica.key(), replica.latest().version()))) {
        return null;
      }
      LogRecord record = new LogRecord(
          replica.key(),
          snapshot.isLive() ? LogRecord.Kind.STATE : LogRecord.Kind.TOMBSTONE,
          new Delta(snapshot.state(), nowMs, Versions.upTo(snapshot.version())),
          false);
      if (record.weight() <= maxWeight) {
        return record;
      }
      outbox.addFull(replica.key());
      return null;
    }

    private void awaitPeer() {
      outbox.stopWaiting(this);
      awaitsPeer = true;
      abandonedBefore = outbox.abandoned();
      outbox.whenAcknowledged(key -> key.object().function().equals(function), this);
    }

    /** After a failure the transfer waits again, because the outbox still has what is missing. */
    @Override
    public void accept(Boolean acknowledged) {
      awaitsPeer = false;
      if (acknowledged) {
        LOG.info(
            "bulk transfer of function '{}' to {} is complete: {} CRDTs", function, peer, read);
        running = null;
        gaps.close(function, generation);
        if (selection == null) {
          lastCompleted.replace(function, number);
        }
        completed.run();
      }
    }
  }

  private final Outbox outbox;
  private final Gaps gaps;
  private final Copies copies;
  private final String peer;
  private final Runnable completed;
  private @Nullable Transfer running;
  private long started;

  /** The number of the latest complete whole transfer of each function that a catch-up waits for. */
  private final Map<String, Long> lastCompleted = new HashMap<>();

  /** @param completed runs after each transfer */
  BulkTransfers(Outbox outbox, Copies copies, String peer, Runnable completed) {
    this.outbox = outbox;
    this.gaps = outbox.log().gaps();
    this.copies = copies;
    this.peer = peer;
    this.completed = completed;
  }

  /** Queues the next slice if there is room for it. Returns true if it should be called again soon. */
  boolean advance(long nowMs) {
    if (running != null
        && (!gaps.has(running.function)
            || (running.selection != null && !isCovered(running.function)))) {
      cancel();
    }
    if (running == null && !gaps.functions().isEmpty()) {
      running = new Transfer(gaps.functions().iterator().next());
      LOG.info(
          running.selection == null
              ? "{} lacks much of function '{}'; starting a bulk transfer of about {} CRDTs"
              : "{} fell behind on function '{}'; starting a bulk transfer of the changed ones among about {} CRDTs",
          peer,
          running.function,
          running.total);
    }
    Transfer transfer = running;
    if (transfer == null
        || (transfer.awaitsPeer && transfer.abandonedBefore == outbox.abandoned())) {
      return false;
    }
    if (!transfer.isRead && transfer.hasRoom()) {
      transfer.readSlice(nowMs);
    }
    if (transfer.isRead) {
      transfer.awaitPeer();
      return running == null && !gaps.functions().isEmpty();
    }
    return transfer.hasRoom();
  }

  /** Returns a test that turns true once a whole transfer of the function has started and completed, unless the stream is lost before. */
  BooleanSupplier nextCompleted(String function) {
    long before = started;
    lastCompleted.putIfAbsent(function, 0L);
    return () -> lastCompleted.getOrDefault(function, 0L) > before;
  }

  /** Restarts a function's transfer if it has sent only its first window, so that it counts for a catch-up that begins now. */
  void restartIfYoung(String function) {
    long firstWindow = (long) outbox.bounds().window() * RANGES_PER_SLICE * LogEntry.MAX_RECORDS;
    if (running != null && running.function.equals(function) && running.read <= firstWindow) {
      cancel();
    }
  }

  /** Forgets the catch-ups of a stream. The transfer continues on the next one. */
  void streamLost() {
    lastCompleted.clear();
  }

  private boolean isCovered(String function) {
    return outbox.known().coverage().covers(function);
  }

  private void cancel() {
    if (running != null) {
      outbox.stopWaiting(running);
      running = null;
    }
  }

  boolean isRunning() {
    return running != null;
  }

  Optional<BulkTransfer> status() {
    return Optional.ofNullable(running)
        .map(transfer -> BulkTransfer.newBuilder()
            .setFunction(transfer.function)
            .setDone(transfer.read)
            .setTotal(Math.max(transfer.read, transfer.total))
            .build());
  }
}
