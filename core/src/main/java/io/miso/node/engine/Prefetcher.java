package io.miso.node.engine;

import io.miso.crdt.CellPrefetcher;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Additions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ObjectReplicas;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Loads the replicas of a batch of operations into the CPU's cache. With many keys an operation
 * mostly waits for memory, because it follows about ten references one after the other. Following
 * them for the whole batch, one level at a time, makes the waits overlap. It changes no state.
 */
final class Prefetcher {
  /** Nearly all names are within this many steps of their first slot. */
  private static final int PROBES = 3;

  /** Smaller batches gain nothing from prefetching. */
  static final int MIN_BATCH = 3;

  /** Larger batches would push their first replicas out of the CPU's address cache. */
  static final int MAX_BATCH = 64;

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  private final ObjectReplicas[] objects = new ObjectReplicas[MAX_BATCH];
  private final int[] hashes = new int[MAX_BATCH];
  private final @Nullable Value[] members = new Value[MAX_BATCH];
  private final CellPrefetcher cells = new CellPrefetcher(MAX_BATCH);
  private int size;

  /** Adds a name, by its {@link ObjectReplicas#hash}, to the next batch of at most {@link #MAX_BATCH}. */
  void add(ObjectCore object, int hash) {
    add(object, hash, null);
  }

  /** Like the method above, for an operation on one field or member. */
  void add(ObjectCore object, int hash, @Nullable Value member) {
    if (size == 0 || hashes[size - 1] != hash || member != null) {
      objects[size] = object.replicas;
      members[size] = member;
      hashes[size++] = hash;
    }
  }

  /** Prefetches for the requests that were added since the last call. */
  void prefetch() {
    if (size >= MIN_BATCH) {
      Replica[] replicas = new Replica[size];
      Value[] theirMembers = new Value[size];
      int count = find(replicas, theirMembers);
      load(replicas, count);
      loadCells(replicas, theirMembers, count);
    }
    Arrays.fill(objects, 0, size, null);
    Arrays.fill(members, 0, size, null);
    size = 0;
  }

  private void load(Replica[] replicas, int count) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += replicas[i].key().type().number()
          + replicas[i].published().version()
          + (replicas[i].isQueued() ? 1 : 0);
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      ReplicaId writer = latest.likelyWriter();
      sum += latest.nextMs() + (writer == null ? 0 : writer.birth()) + (latest.isPacked() ? 0 : 1);
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].key().name().isEmpty() ? 0 : 1;
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      // The next write of a run does not read the state, and building it would undo the saving.
      if (!latest.isPacked() && !continuesRun(latest)) {
        Crdt<?> state = latest.state();
        sum += (state.writeTimes().isEmpty() ? 0 : 1)
            + (state.context().isEmpty() ? 0 : 1)
            + state.deadlines().lifetimes().size();
      }
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      sum += continuesRun(latest) ? latest.prefetchValue() : latest.weight();
    }
    sink = sum;
  }

  private void loadCells(Replica[] replicas, @Nullable Value[] theirMembers, int count) {
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      if (replicas[i].key().type().isCellBased() && !latest.isPacked() && !latest.isIncomplete()) {
        cells.add(latest.state(), theirMembers[i]);
      }
    }
    cells.prefetch();
  }

  private static boolean continuesRun(Published latest) {
    return latest instanceof Additions || latest.isIncomplete();
  }

  /** Finds most of the replicas by their hashes, and returns how many. */
  private int find(Replica[] found, @Nullable Value[] theirMembers) {
    int open = size;
    int count = 0;
    @Nullable Object[] probes = new Object[open];
    for (int step = 0; step < PROBES; step++) {
      for (int i = 0; i < open; i++) {
        probes[i] = objects[i].probe(hashes[i], step);
      }
      // Without a branch on the loaded value, so that the loads overlap.
      for (int i = 0; i < open; i++) {
        sink += probes[i] == null ? 0 : probes[i].hashCode();
      }
      int left = 0;
      for (int i = 0; i < open; i++) {
        if (probes[i] instanceof Replica replica && replica.hashCode() == hashes[i]) {
          theirMembers[count] = members[i];
          found[count++] = replica;
        } else if (probes[i] != null) {
          objects[left] = objects[i];
          members[left] = members[i];
          hashes[left++] = hashes[i];
        }
      }
      open = left;
    }
    return count;
  }
}
