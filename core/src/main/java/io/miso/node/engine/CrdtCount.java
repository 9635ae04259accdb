package io.miso.node.engine;

/**
 * The number of CRDTs in one object, including evicted ones and excluding tombstones. Thread-safe.
 *
 * <p>Invariant: the object counts as occupied in its function exactly if it has a CRDT or a reservation.
 */
final class CrdtCount {
  private final FunctionObjects function;
  private volatile int count;
  private volatile boolean reserved;

  /** @param evicted the CRDTs on disk; if there are any, the function already counts this object */
  CrdtCount(FunctionObjects function, int evicted) {
    this.function = function;
    this.count = evicted;
  }

  int get() {
    return count;
  }

  void add(int delta) {
    if (delta != 0) {
      update(delta, false);
    }
  }

  /** Makes sure that the object may hold CRDTs until {@link #release}. Returns false if it is empty and the function is at its limit. */
  synchronized boolean reserve() {
    reserved = isOccupied() || function.tryOccupy();
    return reserved;
  }

  /** Ends the reservation, if there is one. */
  void release() {
    if (reserved) {
      update(0, true);
    }
  }

  private synchronized void update(int delta, boolean releases) {
    boolean wasOccupied = isOccupied();
    count = count + delta;
    reserved = reserved && !releases;
    if (isOccupied() != wasOccupied) {
      function.addOccupied(wasOccupied ? -1 : 1);
    }
  }

  private boolean isOccupied() {
    return count > 0 || reserved;
  }
}
