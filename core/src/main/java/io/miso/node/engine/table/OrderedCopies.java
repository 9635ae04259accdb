package io.miso.node.engine.table;

import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.function.FailoverFunctions;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The functions that have failover, or once had it. This stored table alone decides whether a function is outside ordinary replication, and the node's membership
 * record follows it. A route only says how a command is served now. Thread-safe.
 */
public final class OrderedCopies implements FailoverFunctions {
  private final Runnable changed;
  private volatile Runnable listener = () -> {};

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
        initial.getRoles().getFunction(),
        same -> new OrderedCopy(initial, changed, () -> listener.run()));
    copies = Collections.unmodifiableMap(next);
    listener.run();
    return copy;
  }

  @Override
  public Set<String> names() {
    return copies.keySet().stream().filter(this::contains).collect(Collectors.toSet());
  }

  @Override
  public void onChange(Runnable next) {
    listener = next;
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

  /** Returns why a function must not grow, given this node's own shortage, or null if it may. */
  public @Nullable Shortage shortage(String function, @Nullable Shortage own) {
    OrderedCopy copy = copies.get(function);
    return copy == null ? own : copy.shortage(own);
  }
}
