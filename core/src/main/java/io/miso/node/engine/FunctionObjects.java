package io.miso.node.engine;

import io.miso.node.runtime.Mailbox;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The objects of one function. Only objects that contain a CRDT count towards {@code miso.limits.objects-per-function}. The counts are thread-safe.
 */
final class FunctionObjects {
  /** The running actors by object id. Only {@link ObjectsCore} uses this map. */
  final Map<String, Mailbox<Consumer<ObjectCore>>> actors = new HashMap<>();

  private final int limit;
  private final AtomicInteger occupied;
  private final AtomicInteger empty = new AtomicInteger();

  /** @param evicted the number of objects that have evicted CRDTs */
  FunctionObjects(int limit, int evicted) {
    this.limit = limit;
    this.occupied = new AtomicInteger(evicted);
  }

  /** Returns the number of objects that contain a CRDT. */
  int occupied() {
    return occupied.get();
  }

  /** Counts one more occupied object, unless the function is at its limit. */
  boolean tryOccupy() {
    return occupied.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
  }

  /** Changes the number of occupied objects regardless of the limit, which never refuses replication. */
  void addOccupied(int delta) {
    occupied.addAndGet(delta);
  }

  /** Changes the number of running objects without a CRDT. */
  void addEmpty(int delta) {
    empty.addAndGet(delta);
  }

  /** Returns true if more empty objects are running than the function may have occupied ones. */
  boolean hasTooManyEmpty() {
    return empty.get() > limit;
  }

  /** Returns true if the function has neither actors nor data. */
  boolean isUnused() {
    return actors.isEmpty() && occupied() == 0;
  }
}
