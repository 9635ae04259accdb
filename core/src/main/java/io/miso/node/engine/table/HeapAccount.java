package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The estimated heap of one function's written replicas in memory. Thread-safe. */
public final class HeapAccount {
  /** The indexes of smaller collections are built gradually enough for the heap's measurements to follow. */
  private static final int MIN_LARGE_ENTRIES = 10_000;

  private final LongAdder bytes = new LongAdder();
  private final Set<CrdtHandle> large = ConcurrentHashMap.newKeySet();

  long bytes() {
    return bytes.sum();
  }

  /** Counts memory that a replica needs beside its state. */
  public void add(long change) {
    bytes.add(change);
  }

  public void changed(CrdtHandle replica, Published before, Published after) {
    bytes.add(HeapEstimate.of(after) - HeapEstimate.of(before));
    if (isLarge(before) != isLarge(after)) {
      setLarge(replica, isLarge(after));
    }
  }

  /** @param sign 1 if the replica enters memory, and -1 if it leaves */
  void count(CrdtHandle replica, int sign) {
    Published state = replica.published();
    bytes.add(sign * (HeapEstimate.of(state) + replica.nameLength()));
    if (isLarge(state)) {
      setLarge(replica, sign > 0);
    }
  }

  long unbuiltIndexBytes() {
    return large.stream()
        .map(CrdtHandle::published)
        .filter(state -> !state.isPacked())
        .mapToLong(state -> HeapEstimate.ofUnbuiltIndexes(state.transientState()))
        .sum();
  }

  private void setLarge(CrdtHandle replica, boolean isLarge) {
    if (isLarge) {
      large.add(replica);
    } else {
      large.remove(replica);
    }
  }

  private static boolean isLarge(Published state) {
    return state.entryCount() >= MIN_LARGE_ENTRIES;
  }
}
