package io.miso.node.storage;

import io.miso.node.engine.table.CheckpointState;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.engine.table.RecordPrefetcher;
import io.miso.node.engine.table.Unsaved;
import java.util.List;

/**
 * Loads the next replicas of a commit into the CPU's cache. With many replicas a commit mostly waits
 * for memory. Following the references of a whole group, one level at a time, makes the waits overlap.
 */
final class CommitPrefetcher {
  private static final int GROUP = RecordPrefetcher.GROUP;

  private final RecordPrefetcher records = new RecordPrefetcher();

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  /** Prefetches what {@link QueuedChange#take} reads, if a group begins at the index. */
  void beforeTaking(List<QueuedChange> changes, int index) {
    if (index % GROUP != 0) {
      return;
    }
    int end = Math.min(changes.size(), index + GROUP);
    long sum = 0;
    for (int i = index; i < end; i++) {
      sum += touch(changes.get(i).replica()) + changes.get(i).latest().version();
    }
    for (int i = index; i < end; i++) {
      sum += changes.get(i).latest().isHeavierThan(Unsaved.MAX_SMALL_WEIGHT) ? 1 : 0;
    }
    sink = sum;
  }

  /** Prefetches what is updated after the write, if a group begins at the index. */
  void beforeCompleting(List<Unsaved.Change> changes, int index) {
    if (index % GROUP != 0) {
      return;
    }
    long sum = 0;
    for (int i = index; i < Math.min(changes.size(), index + GROUP); i++) {
      CrdtHandle replica = changes.get(i).replica();
      sum += touch(replica) + (replica.durable().isHeavierThan(Unsaved.MAX_SMALL_WEIGHT) ? 1 : 0);
    }
    sink = sum;
  }

  private static long touch(CrdtHandle replica) {
    CheckpointState state = replica.checkpointState();
    return state.lastEntry() + (state.isReleased() ? 1 : 0);
  }

  /** Prefetches what a checkpoint is made of, if a group begins at the index. */
  void beforeCheckpointing(List<CrdtHandle> replicas, int index) {
    if (index % GROUP != 0) {
      return;
    }
    long sum = 0;
    for (int i = index; i < Math.min(replicas.size(), index + GROUP); i++) {
      sum += touch(replicas.get(i));
      records.add(replicas.get(i).key(), replicas.get(i).durable());
    }
    sink = sum;
    records.prefetch();
  }

  /** Prefetches what a journal record is made of, if a group begins at the index. */
  void beforeEncoding(List<Unsaved.Change> changes, int index) {
    if (index % GROUP != 0) {
      return;
    }
    int end = Math.min(changes.size(), index + GROUP);
    beforeCompleting(changes, index);
    for (int i = index; i < end; i++) {
      records.add(changes.get(i).replica().key(), changes.get(i).published());
    }
    records.prefetch();
  }
}
