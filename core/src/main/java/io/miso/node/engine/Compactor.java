package io.miso.node.engine;

import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.table.CrdtHandle;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Turns the replicas of a shard into records soon after they were created or expanded, so that the garbage collector finds their objects dead. One that does not fit is added again
 * when that changes. Only {@link #add} is thread-safe.
 */
final class Compactor {
  /** The time between passes. Each replica that stays expanded across a young collection lengthens its pause. */
  private static final Duration DELAY = Duration.ofMillis(10);

  /** A pass ends after this many unsaved replicas in a row, because those behind them have usually changed even later. */
  private static final int MAX_UNSAVED_IN_A_ROW = 32;

  private static final int SLICE = 500;

  private final Shard shard;
  private final Queue<Replica> queue = new ConcurrentLinkedQueue<>();

  /** Counts the replicas in the queue and in the running pass. A pass is scheduled or running while it is above 0. */
  private final AtomicInteger waiting = new AtomicInteger();

  private final RecordBuffer buffer = new RecordBuffer(0);

  Compactor(Shard shard) {
    this.shard = shard;
  }

  void add(Replica replica) {
    queue.add(replica);
    if (waiting.getAndIncrement() == 0) {
      shard.tell(this::schedule);
    }
  }

  private void schedule() {
    shard.actor.tellAfter(this, DELAY, () -> slice(waiting.get()));
  }

  /** @param left the replicas that this pass has yet to visit */
  private void slice(int left) {
    int visits = Math.min(left, SLICE);
    int finished = 0;
    int unsavedInARow = 0;
    for (int i = 0; i < visits && unsavedInARow < MAX_UNSAVED_IN_A_ROW; i++) {
      Replica replica = queue.remove();
      if (tryCompact(replica)) {
        finished++;
        unsavedInARow = 0;
      } else {
        queue.add(replica);
        unsavedInARow++;
      }
    }
    boolean isAnyWaiting = waiting.addAndGet(-finished) > 0;
    if (left > visits && unsavedInARow < MAX_UNSAVED_IN_A_ROW) {
      shard.actor.tell(() -> slice(left - visits));
    } else if (isAnyWaiting) {
      schedule();
    }
  }

  /** Returns false if the replica's changes are still to be saved. See {@link CrdtHandle#compact}. */
  private boolean tryCompact(Replica replica) {
    boolean isPassive =
        replica.state() == LifeCycle.PASSIVATED || replica.state() == LifeCycle.TOMBSTONE;
    return !isPassive || replica.isRecord() || replica.compact(buffer);
  }
}
