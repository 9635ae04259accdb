package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ObjectReplicas;
import org.jspecify.annotations.Nullable;

/**
 * Loads the replicas of a batch of operations into the CPU's cache. With many keys an operation
 * mostly waits for memory, because it follows about ten references one after the other. Following
 * them for the whole batch, one level at a time, makes the waits overlap. It changes no state.
 */
final class Prefetcher {
  /** Nearly all names are within this many steps of their first slot. */
  private static final int PROBES = 3;

  private final Shard shard;

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  Prefetcher(Shard shard) {
    this.shard = shard;
  }

  /** Prefetches for the entries that are a {@link Request.OnCrdt}. */
  void prefetch(Object[] batch) {
    Replica[] replicas = new Replica[batch.length];
    int count = find(batch, replicas);
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += replicas[i].key().type().number() + replicas[i].published().version();
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      ReplicaId writer = latest.replica();
      sum += latest.nextMs() + (writer == null ? 0 : writer.birth()) + (latest.isPacked() ? 0 : 1);
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].key().name().isEmpty() ? 0 : 1;
    }
    for (int i = 0; i < count; i++) {
      Published latest = replicas[i].published();
      if (!latest.isPacked()) {
        Crdt<?> state = latest.state();
        sum += (state.writeTimes().isEmpty() ? 0 : 1)
            + state.deadlines().lifetimes().size();
      }
    }
    for (int i = 0; i < count; i++) {
      sum += replicas[i].published().weight();
    }
    sink = sum;
  }

  /** Finds most of the replicas by their hashes, and returns how many. */
  private int find(Object[] batch, Replica[] found) {
    ObjectReplicas[] objects = new ObjectReplicas[batch.length];
    int[] hashes = new int[batch.length];
    int open = 0;
    for (Object entry : batch) {
      if (entry instanceof Request.OnCrdt request) {
        // The caller's core wrote the future last.
        sink += request.operation().reply().getNumberOfDependents();
        ObjectCore object = shard.find(request.key().object());
        if (object != null) {
          objects[open] = object.replicas;
          hashes[open++] = object.replicas.hash(request.key().name());
        }
      }
    }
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
          found[count++] = replica;
        } else if (probes[i] != null) {
          objects[left] = objects[i];
          hashes[left++] = hashes[i];
        }
      }
      open = left;
    }
    return count;
  }
}
