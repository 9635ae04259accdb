package io.miso.node.function;

import io.miso.node.identity.NodeClock;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The bounded set of functions in use on this node. Thread-safe. */
public final class FunctionUses {
  private final ConcurrentHashMap<String, FunctionUse> uses = new ConcurrentHashMap<>();
  private final NodeClock clock;
  private final int limit;
  private volatile boolean isParent;
  private volatile Consumer<String> onActivated = function -> {};

  public FunctionUses(NodeClock clock, int limit) {
    this.clock = clock;
    this.limit = limit;
  }

  /** Returns the use of a function, or empty if it is new and the function limit is reached. */
  public Optional<FunctionUse> local(String function) {
    FunctionUse known = uses.get(function);
    if (known != null) {
      return Optional.of(known);
    }
    return isFull() ? Optional.empty() : Optional.of(obtain(function, true));
  }

  private boolean isFull() {
    return uses.size() >= limit
        && (!isParent || uses.values().stream().filter(use -> use.isLocal).count() >= limit);
  }

  /** In a parent site, the limit counts only the functions of this node's clients, so that child sites cannot use it up. */
  void setParent(boolean isParent) {
    this.isParent = isParent;
  }

  /**
   * Returns the use of a function regardless of the limit, because replication is never refused.
   */
  public FunctionUse joined(String function) {
    return obtain(function, false);
  }

  private FunctionUse obtain(String function, boolean isLocal) {
    return uses.compute(
        function, (name, known) -> known == null ? new FunctionUse(name, this, isLocal) : known);
  }

  /** Makes a function run on this node until the node stops. The limit of functions does not apply. */
  public void pin(String function) {
    // The map's lock keeps the use from being released before it is active.
    uses.compute(function, (name, known) -> {
      FunctionUse use = known == null ? new FunctionUse(name, this, true) : known;
      use.pin();
      return use;
    });
  }

  public boolean isKnown(String function) {
    return uses.containsKey(function);
  }

  /** Frees the places of inactive functions that are no longer needed. */
  void releaseUnless(Predicate<String> isNeeded) {
    for (String function : uses.keySet()) {
      if (!isNeeded.test(function)) {
        // The map's lock makes release and removal one step for joined().
        uses.computeIfPresent(function, (name, use) -> use.release() ? null : use);
      }
    }
  }

  /**
   * Sets the listener for functions that become active, and calls it for those already active. A
   * node that takes a new id replaces the listener.
   */
  public void onActivated(Consumer<String> listener) {
    onActivated = listener;
    uses.values().stream()
        .filter(FunctionUse::active)
        .map(FunctionUse::function)
        .forEach(listener);
  }

  void activated(String function) {
    onActivated.accept(function);
  }

  /** Returns the monotonic time of leases, which a change of the clock must not end or prolong. */
  long steadyMs() {
    return clock.steadyMillis();
  }

  public long now() {
    return clock.millis();
  }
}
