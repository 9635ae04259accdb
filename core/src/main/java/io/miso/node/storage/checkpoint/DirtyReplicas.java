package io.miso.node.storage.checkpoint;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.table.CheckpointState;
import io.miso.node.engine.table.CrdtHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The replicas whose checkpoints lack journal entries. Adding and removing take constant time. Only {@link #growthOf} is thread-safe. */
public final class DirtyReplicas {
  private static final int MIN_CAPACITY = 16;

  /** Grouping fewer replicas saves nothing, and grouping more at once would delay a commit. */
  private static final int MIN_GROUPED = 4_096;

  private static final int MAX_GROUPED = 65_536;

  private static final int MAX_SAMPLED = 64;
  private static final int SAMPLES_PER_TURNOVER = 16;

  private final ArrayList<CrdtHandle> replicas = new ArrayList<>();

  /** For each replica, the oldest journal entry that recovery needs. */
  private long[] neededEntries = new long[MIN_CAPACITY];

  /** The changes since their checkpoints, for the large replicas that know them as a delta. */
  private final Map<CrdtHandle, DeltaSeries> deltas = new HashMap<>();

  /** For each replica, by how much its weight exceeds that of its checkpoint. */
  private long[] growth = new long[MIN_CAPACITY];

  /** The sums of {@link #growth} by function, unless they are 0. */
  private final Map<String, Long> functionGrowth = new ConcurrentHashMap<>();

  private long sampledBytes;
  private long changesSinceSample;
  private int cursor;

  /** The replicas from the cursor to this index are grouped by object. */
  private int groupedUntil;

  public int size() {
    return replicas.size();
  }

  /** Estimates the size of the replicas' checkpoints from a sample, in constant time. */
  public long checkpointBytes() {
    if (changesSinceSample > replicas.size() / SAMPLES_PER_TURNOVER) {
      sampledBytes = sample();
      changesSinceSample = 0;
    }
    return sampledBytes;
  }

  private long sample() {
    int step = replicas.size() / MAX_SAMPLED + 1;
    long bytes = 0;
    for (int i = 0; i < replicas.size(); i += step) {
      bytes += replicas.get(i).durable().weight() + CheckpointBatch.OVERHEAD_BYTES;
    }
    return bytes * step;
  }

  public boolean contains(CrdtHandle replica) {
    return replica.dirtyIndex() != CheckpointState.CLEAN;
  }

  /** Returns the oldest journal entry that recovery needs; 0 if the checkpoint includes all of them. */
  public long neededEntry(CrdtHandle replica) {
    return contains(replica) ? neededEntries[replica.dirtyIndex()] : 0;
  }

  /** Returns the changes since the checkpoint, or null if they are not known as a delta. */
  public @Nullable Crdt<?> delta(CrdtHandle replica) {
    if (!contains(replica)) {
      return replica.type().empty();
    }
    DeltaSeries known = deltas.get(replica);
    return known == null ? null : known.join();
  }

  /** Notes a journal record with the whole state, which makes earlier records unnecessary. */
  public void journaledState(CrdtHandle replica, long entry) {
    addIfAbsent(replica, entry);
    neededEntries[replica.dirtyIndex()] = entry;
    deltas.remove(replica);
  }

  /** Notes a journal record with a delta, which leads to a state of the given weight. */
  public void journaledDelta(CrdtHandle replica, long entry, Crdt<?> delta, long stateWeight) {
    DeltaSeries earlier = deltas.remove(replica);
    if (stateWeight > CheckpointBatch.PART_WEIGHT && (earlier != null || !contains(replica))) {
      DeltaSeries all = DeltaSeries.plus(earlier, delta);
      // Joining more deltas would cost more than writing the state.
      if (all.weight() <= stateWeight / 2) {
        deltas.put(replica, all);
      }
    }
    addIfAbsent(replica, entry);
  }

  /** Notes a journal record whose delta is not kept, as that of a paged state. */
  public void journaledWithoutDelta(CrdtHandle replica, long entry) {
    deltas.remove(replica);
    addIfAbsent(replica, entry);
  }

  /** Notes an entry that repeats all records that a dirty replica needs. */
  public void copiedTo(CrdtHandle replica, long entry) {
    neededEntries[replica.dirtyIndex()] = entry;
  }

  /** Notes a checkpoint that lacks the entries from one on, and by how much those have changed the weight. */
  public void checkpointedUpTo(CrdtHandle replica, long firstLacking, long laterGrowth) {
    long needed = Math.max(firstLacking, neededEntry(replica));
    remove(replica);
    addIfAbsent(replica, needed);
    grew(replica, laterGrowth);
  }

  /** Notes that the latest record of a dirty replica has changed its weight. */
  public void grew(CrdtHandle replica, long bytes) {
    if (bytes != 0) {
      growth[replica.dirtyIndex()] += bytes;
      functionGrowth.merge(
          replica.objectKey().function(),
          bytes,
          (sum, more) -> sum + more == 0 ? null : sum + more);
    }
  }

  /** Returns true if the journal enlarges a replica's checkpoint. */
  public boolean hasGrown(CrdtHandle replica) {
    return contains(replica) && growth[replica.dirtyIndex()] > 0;
  }

  /** Returns by how much the journal enlarges a function's checkpoints. Removals can make it negative. */
  public long growthOf(String function) {
    return functionGrowth.getOrDefault(function, 0L);
  }

  private void addIfAbsent(CrdtHandle replica, long entry) {
    changesSinceSample++;
    if (contains(replica)) {
      return;
    }
    int index = replicas.size();
    if (index == neededEntries.length) {
      resize(index + index / 2);
    }
    replicas.add(replica);
    place(replica, entry, 0, index);
  }

  private void resize(int capacity) {
    neededEntries = Arrays.copyOf(neededEntries, capacity);
    growth = Arrays.copyOf(growth, capacity);
  }

  private void place(CrdtHandle replica, long neededEntry, long grown, int index) {
    growth[index] = grown;
    replicas.set(index, replica);
    neededEntries[index] = neededEntry;
    replica.setDirtyIndex(index);
  }

  /** Does nothing if the replica is not dirty. */
  public void remove(CrdtHandle replica) {
    if (!contains(replica)) {
      return;
    }
    changesSinceSample++;
    grew(replica, -growth[replica.dirtyIndex()]);
    int last = replicas.size() - 1;
    place(replicas.get(last), neededEntries[last], growth[last], replica.dirtyIndex());
    replicas.remove(last);
    replica.setDirtyIndex(CheckpointState.CLEAN);
    deltas.remove(replica);
    if (MIN_CAPACITY + last < neededEntries.length / 4) {
      replicas.trimToSize();
      resize(MIN_CAPACITY + 2 * last);
    }
  }

  /**
   * Visits the replicas that need an entry before a position, until the visitor returns false. The
   * next call continues there. Returns false if there is no such replica.
   */
  public boolean visitNeedingEntriesBefore(long position, Predicate<CrdtHandle> visitor) {
    boolean any = false;
    for (int left = replicas.size(); left > 0; left--) {
      if (cursor >= replicas.size()) {
        cursor = 0;
        groupedUntil = 0;
      }
      if (cursor >= groupedUntil && neededEntries[cursor] < position) {
        // Grouping may move this replica beyond the steps that are left, and then the next call
        // finds it.
        any = true;
        groupByObject();
      }
      int index = cursor++;
      if (neededEntries[index] < position) {
        any = true;
        if (!visitor.test(replicas.get(index))) {
          break;
        }
      }
    }
    return any;
  }

  /** Reorders the next replicas. Checkpoints of one object share the update of its count, and are neighbours in the store. */
  private void groupByObject() {
    int count = Math.min(MAX_GROUPED, replicas.size() - cursor);
    groupedUntil = cursor + count;
    if (count < MIN_GROUPED) {
      return;
    }
    CrdtHandle[] before = replicas.subList(cursor, groupedUntil).toArray(new CrdtHandle[0]);
    long[] entries = Arrays.copyOfRange(neededEntries, cursor, groupedUntil);
    long[] grown = Arrays.copyOfRange(growth, cursor, groupedUntil);
    long[] order = new long[count];
    for (int i = 0; i < count; i++) {
      order[i] = (long) before[i].objectKey().objectId().hashCode() << Integer.SIZE | i;
    }
    Arrays.sort(order);
    for (int i = 0; i < count; i++) {
      place(before[(int) order[i]], entries[(int) order[i]], grown[(int) order[i]], cursor + i);
    }
  }
}
