package io.miso.node.storage;

import io.miso.node.engine.table.CrdtHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;

/** The replicas whose checkpoints lack journal entries. Adding and removing take constant time. Not thread-safe. */
final class DirtyReplicas {
  private static final int MIN_TRIMMED = 1_024;

  private final ArrayList<CrdtHandle> replicas = new ArrayList<>();
  private int peak;

  boolean isEmpty() {
    return replicas.isEmpty();
  }

  void add(CrdtHandle replica) {
    replica.checkpointState().setDirtyIndex(replicas.size());
    replicas.add(replica);
    peak = Math.max(peak, replicas.size());
  }

  void remove(CrdtHandle replica) {
    int index = replica.checkpointState().dirtyIndex();
    CrdtHandle last = replicas.remove(replicas.size() - 1);
    if (index < replicas.size()) {
      replicas.set(index, last);
      last.checkpointState().setDirtyIndex(index);
    }
    if (peak > MIN_TRIMMED && replicas.size() < peak / 4) {
      replicas.trimToSize();
      peak = replicas.size();
    }
  }

  /** Returns the replicas that need an entry before the given position. */
  Deque<CrdtHandle> needingEntriesBefore(long position) {
    Deque<CrdtHandle> found = new ArrayDeque<>();
    for (CrdtHandle replica : replicas) {
      if (replica.checkpointState().neededEntry() < position) {
        found.add(replica);
      }
    }
    return found;
  }
}
