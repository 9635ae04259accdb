package io.miso.node.engine.table;

import java.util.concurrent.atomic.AtomicLong;

/** The highest {@link CrdtHandle#number} among the replicas of one function. A replica that is dropped does not lower it. Thread-safe. */
public final class LastNumbers {
  /** For a function without replicas; never changed. */
  static final LastNumbers NONE = new LastNumbers();

  private final AtomicLong change = new AtomicLong(ChangeNumbers.NONE);
  private final AtomicLong tombstone = new AtomicLong(ChangeNumbers.NONE);
  private final AtomicLong evicted = new AtomicLong(ChangeNumbers.NONE);

  public long ofChanges() {
    return change.get();
  }

  public long ofTombstones() {
    return tombstone.get();
  }

  public long ofEvicted() {
    return evicted.get();
  }

  public void noteChange(long number, boolean isTombstone) {
    raise(change, number);
    if (isTombstone) {
      raise(tombstone, number);
    }
  }

  /** Must precede the removal of the replica from memory. */
  void noteEviction(long number) {
    raise(evicted, number);
  }

  private static void raise(AtomicLong highest, long number) {
    if (highest.get() < number) {
      highest.accumulateAndGet(number, Math::max);
    }
  }
}
