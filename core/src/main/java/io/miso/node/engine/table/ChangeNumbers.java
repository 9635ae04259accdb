package io.miso.node.engine.table;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Numbers the changes of a node. With storage, a change gets the position of its journal entry. Without, all changes between two calls of {@link #cut} share a number.
 * Thread-safe.
 */
public final class ChangeNumbers {
  /** Lower than every number. */
  public static final long NONE = -1;

  private final Durability durability;
  private final AtomicLong lastInMemory = new AtomicLong();

  ChangeNumbers(Durability durability) {
    this.durability = durability;
  }

  /** Returns a number that every later change exceeds. */
  public long last() {
    return durability.keeps() ? durability.lastNumber() : lastInMemory.get();
  }

  /** Like {@link #last}, but no change that peers can see has a higher number. */
  public long cut() {
    return durability.keeps() ? durability.lastNumber() : lastInMemory.incrementAndGet();
  }

  /** Returns the number of a change on a node without storage. */
  public long open() {
    return lastInMemory.get() + 1;
  }
}
