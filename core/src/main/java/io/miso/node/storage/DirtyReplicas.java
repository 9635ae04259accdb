package io.miso.node.storage;

import io.miso.node.engine.table.CrdtHandle;
import java.util.ArrayList;
import java.util.function.Predicate;

/** The replicas whose checkpoints lack journal entries. Adding and removing take constant time. Not thread-safe. */
final class DirtyReplicas {
  private static final int MIN_TRIMMED = 1_024;

  private final ArrayList<CrdtHandle> replicas = new ArrayList<>();
  private int peak;
  private int cursor;

  int size() {
    return replicas.size();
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

  /**
   * Visits the replicas that need an entry before a position, until the visitor returns false. The
   * next call continues there. Returns false if there is no such replica.
   */
  boolean visitNeedingEntriesBefore(long position, Predicate<CrdtHandle> visitor) {
    boolean any = false;
    for (int left = replicas.size(); left > 0; left--) {
      cursor = cursor < replicas.size() ? cursor : 0;
      CrdtHandle replica = replicas.get(cursor++);
      if (replica.checkpointState().neededEntry() < position) {
        any = true;
        if (!visitor.test(replica)) {
          break;
        }
      }
    }
    return any;
  }
}
