package io.miso.node.storage;

import io.miso.node.engine.table.CrdtHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Predicate;

/** The replicas whose checkpoints lack journal entries. Adding and removing take constant time. Not thread-safe. */
final class DirtyReplicas {
  private static final int MIN_TRIMMED = 1_024;

  /** Grouping fewer replicas saves nothing, and grouping more at once would delay a commit. */
  private static final int MIN_GROUPED = 4_096;

  private static final int MAX_GROUPED = 65_536;

  private static final int MAX_SAMPLED = 64;

  /** The keys and index entries of a checkpoint. */
  private static final int CHECKPOINT_OVERHEAD_BYTES = 128;

  private final ArrayList<CrdtHandle> replicas = new ArrayList<>();
  private int peak;
  private int cursor;

  /** The replicas from the cursor to this index are grouped by object. */
  private int groupedUntil;

  int size() {
    return replicas.size();
  }

  /** Estimates the size of the replicas' checkpoints from a sample, in constant time. */
  long checkpointBytes() {
    int step = replicas.size() / MAX_SAMPLED + 1;
    long bytes = 0;
    for (int i = 0; i < replicas.size(); i += step) {
      bytes += replicas.get(i).durable().weight() + CHECKPOINT_OVERHEAD_BYTES;
    }
    return bytes * step;
  }

  void add(CrdtHandle replica) {
    replica.setDirtyIndex(replicas.size());
    replicas.add(replica);
    peak = Math.max(peak, replicas.size());
  }

  void remove(CrdtHandle replica) {
    int index = replica.dirtyIndex();
    CrdtHandle last = replicas.remove(replicas.size() - 1);
    if (index < replicas.size()) {
      replicas.set(index, last);
      last.setDirtyIndex(index);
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
      if (cursor >= replicas.size()) {
        cursor = 0;
        groupedUntil = 0;
      }
      if (cursor >= groupedUntil && needsEntryBefore(replicas.get(cursor), position)) {
        // Grouping may move this replica beyond the steps that are left, and then the next call
        // finds it.
        any = true;
        groupByObject();
      }
      CrdtHandle replica = replicas.get(cursor++);
      if (needsEntryBefore(replica, position)) {
        any = true;
        if (!visitor.test(replica)) {
          break;
        }
      }
    }
    return any;
  }

  private static boolean needsEntryBefore(CrdtHandle replica, long position) {
    return replica.neededEntry() < position;
  }

  /** Reorders the next replicas. Checkpoints of one object share the update of its count, and are neighbours in the store. */
  private void groupByObject() {
    int count = Math.min(MAX_GROUPED, replicas.size() - cursor);
    groupedUntil = cursor + count;
    if (count < MIN_GROUPED) {
      return;
    }
    CrdtHandle[] before = replicas.subList(cursor, groupedUntil).toArray(new CrdtHandle[0]);
    long[] order = new long[count];
    for (int i = 0; i < count; i++) {
      order[i] = (long) before[i].objectKey().objectId().hashCode() << Integer.SIZE | i;
    }
    Arrays.sort(order);
    for (int i = 0; i < count; i++) {
      CrdtHandle replica = before[(int) order[i]];
      replicas.set(cursor + i, replica);
      replica.setDirtyIndex(cursor + i);
    }
  }
}
