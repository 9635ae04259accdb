package io.miso.node.engine.table;

import io.miso.grpc.replication.v1.StoredCopy;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The functions that have failover, or once had it. Thread-safe. */
public final class OrderedCopies {
  private final Runnable changed;

  /** It is replaced, and never changed. */
  private volatile Map<String, OrderedCopy> copies = Map.of();

  /** @param changed asks for a commit */
  public OrderedCopies(Runnable changed) {
    this.changed = changed;
  }

  /** Returns the copy of a function, and adds a frozen one if there is none. */
  public synchronized OrderedCopy obtain(StoredCopy initial) {
    Map<String, OrderedCopy> next = new TreeMap<>(copies);
    OrderedCopy copy = next.computeIfAbsent(
        initial.getRoles().getFunction(), same -> new OrderedCopy(initial, changed));
    copies = Collections.unmodifiableMap(next);
    return copy;
  }

  public Map<String, OrderedCopy> all() {
    return copies;
  }

  /** Returns true if a function is outside ordinary replication. */
  public boolean contains(String function) {
    OrderedCopy copy = copies.get(function);
    return copy != null && !copy.state().getIsReleased();
  }

  /** Returns true if only a replay may change a function's replicas. They are then neither purged nor dropped. */
  public boolean isFrozen(String function) {
    OrderedCopy copy = copies.get(function);
    return copy != null && copy.isFrozen() && !copy.state().getIsReleased();
  }

  /** Returns true if a function's data must not grow, because its standby or its candidate has a full heap. */
  public boolean isFollowerFull(String function) {
    OrderedCopy copy = copies.get(function);
    return copy != null && copy.isFollowerFull();
  }
}
