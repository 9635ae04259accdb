package io.miso.node.engine.heap;

import org.jspecify.annotations.Nullable;

/** Tells which functions may grow, from the latest measurements of the heap and the disk (docs/adr/0057-isolation.md). Thread-safe; a check is one volatile read. */
public final class FunctionRoom {
  private record State(Fullness heap, Fullness disk, Fullness quota, Fullness any) {
    State(Fullness heap, Fullness disk, Fullness quota) {
      this(heap, disk, quota, heap.and(disk).and(quota));
    }
  }

  private volatile State state = new State(Fullness.NONE, Fullness.NONE, Fullness.NONE);

  /** Returns the functions that must not grow, for any reason. */
  public Fullness fullness() {
    return state.any();
  }

  public boolean isFull(String function) {
    return fullness().includes(function);
  }

  /** Returns null if the function may grow. */
  public @Nullable Shortage shortage(String function) {
    State now = state;
    if (!now.any().includes(function)) {
      return null;
    }
    if (now.quota().includes(function)) {
      return Shortage.QUOTA;
    }
    return now.heap().includes(function) ? Shortage.HEAP : Shortage.DISK;
  }

  synchronized void setHeap(Fullness heap) {
    if (!heap.equals(state.heap())) {
      state = new State(heap, state.disk(), state.quota());
    }
  }

  public synchronized void setDisk(Fullness disk, Fullness quota) {
    state = new State(state.heap(), disk, quota);
  }
}
