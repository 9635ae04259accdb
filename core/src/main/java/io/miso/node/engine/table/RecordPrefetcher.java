package io.miso.node.engine.table;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import java.util.Arrays;

/**
 * Prefetches the data for the records of a group of replicas into the CPU cache. With many
 * replicas, encoding mostly waits for memory. The waits overlap only in loops with very short
 * bodies, so each loop here follows one reference. Not thread-safe.
 */
public final class RecordPrefetcher {

  /** The lines of a larger group would not stay in the cache until they are used. */
  public static final int GROUP = 64;

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  private final CrdtKey[] keys = new CrdtKey[GROUP];
  private final Published[] states = new Published[GROUP];
  private int size;

  /** Adds to the next group of at most {@link #GROUP}. Reads neither argument. */
  public void add(CrdtKey key, Published state) {
    keys[size] = key;
    states[size++] = state;
  }

  public void prefetch() {
    long sum = 0;
    for (int i = 0; i < size; i++) {
      sum += keys[i].name().length();
    }
    for (int i = 0; i < size; i++) {
      sum += keys[i].object().objectId().length();
    }
    for (int i = 0; i < size; i++) {
      sum += states[i].version() + (states[i].expires() ? 1 : 0);
    }
    for (int i = 0; i < size; i++) {
      ReplicaId writer = states[i].likelyWriter();
      sum += writer == null ? 0 : writer.nodeHigh() + writer.birth();
    }
    for (int i = 0; i < size; i++) {
      sum += states[i].prefetchValue();
    }
    for (int i = 0; i < size; i++) {
      sum += states[i].weight();
    }
    sink = sum;
    Arrays.fill(keys, 0, size, null);
    Arrays.fill(states, 0, size, null);
    size = 0;
  }
}
