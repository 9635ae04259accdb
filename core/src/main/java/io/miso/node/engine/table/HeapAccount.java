package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import java.util.concurrent.atomic.LongAdder;

/** The estimated heap of one function's written replicas in memory. Thread-safe. */
public final class HeapAccount {

  private final LongAdder bytes = new LongAdder();

  long bytes() {
    return bytes.sum();
  }

  /** Counts memory that a replica needs beside its state. */
  public void add(long change) {
    bytes.add(change);
  }

  public void changed(Published before, Published after) {
    bytes.add(HeapEstimate.of(after) - HeapEstimate.of(before));
  }

  /** @param sign 1 if the replica enters memory, and -1 if it leaves */
  void count(CrdtHandle replica, int sign) {
    Published state = replica.published();
    bytes.add(sign * (HeapEstimate.of(state) + replica.nameLength()));
  }
}
