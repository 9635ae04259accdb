package io.miso.node.storage;

import io.miso.node.engine.table.CheckpointState;
import io.miso.node.engine.table.CrdtHandle;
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

  /** Prefetches what {@link CrdtHandle#takeUnsaved} reads, if a group begins at the index. */
  void beforeTaking(List<CrdtHandle> replicas, int index) {
    if (index % GROUP != 0) {
      return;
    }
    int end = Math.min(replicas.size(), index + GROUP);
    long sum = 0;
    for (int i = index; i < end; i++) {
      sum += replicas.get(i).checkpointState().lastEntry()
          + replicas.get(i).published().version();
    }
    for (int i = index; i < end; i++) {
      sum += replicas.get(i).published().isHeavierThan(Unsaved.MAX_SMALL_WEIGHT) ? 1 : 0;
    }
    sink = sum;
  }

  /** Prefetches what is updated after the write, if a group begins at the index. */
  void beforeCompleting(List<CrdtHandle> replicas, int index) {
    if (index % GROUP != 0) {
      return;
    }
    long sum = 0;
    for (int i = index; i < Math.min(replicas.size(), index + GROUP); i++) {
      CheckpointState state = replicas.get(i).checkpointState();
      sum += state.lastEntry() + (state.isReleased() ? 1 : 0);
      sum += replicas.get(i).durable().isHeavierThan(Unsaved.MAX_SMALL_WEIGHT) ? 1 : 0;
    }
    sink = sum;
  }

  /** Prefetches what a checkpoint is made of, if a group begins at the index. */
  void beforeCheckpointing(List<CrdtHandle> replicas, int index) {
    if (index % GROUP != 0) {
      return;
    }
    beforeCompleting(replicas, index);
    for (int i = index; i < Math.min(replicas.size(), index + GROUP); i++) {
      records.add(replicas.get(i).key(), replicas.get(i).durable());
    }
    records.prefetch();
  }

  /** Prefetches what a journal record is made of, if a group begins at the index. */
  void beforeEncoding(List<CrdtHandle> replicas, List<Unsaved.Change> changes, int index) {
    if (index % GROUP != 0) {
      return;
    }
    int end = Math.min(replicas.size(), index + GROUP);
    beforeCompleting(replicas, index);
    for (int i = index; i < end; i++) {
      records.add(replicas.get(i).key(), changes.get(i).published());
    }
    records.prefetch();
  }
}
