package io.miso.node.engine;

import io.miso.crdt.CellPrefetcher;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.CounterRun;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.operation.ObjectKey;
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

  private final RecentObjects recent;

  /** Null where only the hash of the object's key is known. */
  private final @Nullable ObjectCore[] cores = new ObjectCore[MAX_BATCH];

  private final int[] objectHashes = new int[MAX_BATCH];
  private final int[] hashes = new int[MAX_BATCH];
  private final @Nullable Value[] members = new Value[MAX_BATCH];
  private final CellPrefetcher cells = new CellPrefetcher(MAX_BATCH);
  private int size;

  Prefetcher(RecentObjects recent) {
    this.recent = recent;
  }

  /** Adds a name, by its {@link ObjectReplicas#hash}, to the next batch of at most {@link #MAX_BATCH}. */
  void add(ObjectKey object, int hash) {
    if (size == 0 || hashes[size - 1] != hash) {
      objectHashes[size] = RecentObjects.hash(object);
      hashes[size++] = hash;
    }
  }

  /** Like the method above, for a caller that has the object. */
  void add(ObjectCore object, int hash) {
    add(object, hash, null);
  }

  /** Like the method above, for an operation on one field or member. */
  void add(ObjectCore object, int hash, @Nullable Value member) {
    if (size == 0 || hashes[size - 1] != hash || member != null) {
      cores[size] = object;
      members[size] = member;
      hashes[size++] = hash;
    }
  }

  /** Prefetches for the requests that were added since the last call. */
  void prefetch() {
    if (size >= MIN_BATCH) {
      ObjectReplicas[] objects = new ObjectReplicas[size];
      Replica[] replicas = new Replica[size];
      Value[] theirMembers = new Value[size];
      int count = find(objects, loadObjects(objects), replicas, theirMembers);
      load(replicas, count);
      loadCells(replicas, theirMembers, count);
    }
    Arrays.fill(cores, 0, size, null);
    Arrays.fill(members, 0, size, null);
    size = 0;
  }

  /** Moves the names whose objects are known to the front, and returns how many those are. */
  private int loadObjects(ObjectReplicas[] objects) {
    for (int i = 0; i < size; i++) {
      cores[i] = cores[i] == null ? recent.candidate(objectHashes[i]) : cores[i];
    }
    long sum = 0;
    int count = 0;
    for (int i = 0; i < size; i++) {
      ObjectCore object = cores[i];
      if (object != null) {
        sum += object.usage + (object.actor() == null ? 0 : 1);
        objects[count] = object.replicas;
        members[count] = members[i];
        hashes[count++] = hashes[i];
      }
    }
    for (int i = 0; i < count; i++) {
      sum += objects[i].key().objectId().length();
    }
    sink = sum;
    return count;
  }

  private void load(Replica[] replicas, int count) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += replicas[i].key().name().length();
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].usage + (replicas[i].isQueued() ? 1 : 0);
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].published().version() + (replicas[i].published().expires() ? 1 : 0);
    }
    for (int i = 0; i < count; i++) {
      ReplicaId writer = replicas[i].published().likelyWriter();
      sum += writer == null ? 0 : writer.nodeHigh() + writer.birth();
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].published().nextMs() + (replicas[i].published().isPacked() ? 0 : 1);
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      // The next write of a run does not read the state, and building it would undo the saving.
      if (!continuesRun(latest) && !latest.isPacked()) {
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
    return latest instanceof CounterRun || latest.isIncomplete();
  }

  /** Finds most of the replicas by their hashes, and returns how many. */
  private int find(
      ObjectReplicas[] objects, int names, Replica[] found, @Nullable Value[] theirMembers) {
    int open = names;
    int count = 0;
    @Nullable Object[] probes = new Object[open];
    for (int step = 0; step < PROBES; step++) {
      for (int i = 0; i < open; i++) {
        probes[i] = objects[i].probe(hashes[i], step);
      }
      // A separate loop, because a mispredicted comparison would hold back the later loads.
      long sum = 0;
      for (int i = 0; i < open; i++) {
        sum += probes[i] == null ? 0 : probes[i].hashCode();
      }
      sink = sum;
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
