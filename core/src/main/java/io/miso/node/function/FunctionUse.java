package io.miso.node.function;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Whether and when a function was last used on this node. Every operation touches it, so it is cheap: one volatile read in the usual case.
 */
public final class FunctionUse {
  /** The resolution of the last-use time. It can be coarse because a lease lasts minutes. */
  private static final long GRAIN_MS = 1_000;

  private enum State {
    INACTIVE,
    ACTIVE,
    /** No longer counts towards the limit of functions. A caller that still holds it is passed on to its successor. */
    RELEASED
  }

  private final String function;
  private final FunctionUses uses;
  private final AtomicReference<State> state = new AtomicReference<>(State.INACTIVE);
  private volatile long lastUsedMs;
  private volatile boolean isPinned;

  /** True if a client of this node introduced the function, and not replication or the disk. */
  final boolean isLocal;

  FunctionUse(String function, FunctionUses uses, boolean isLocal) {
    this.isLocal = isLocal;
    this.function = function;
    this.uses = uses;
  }

  public String function() {
    return function;
  }

  /** Registers or renews the function on this node. */
  public void touch() {
    touch(uses.steadyMs());
  }

  /** Like {@link #touch()}, for a caller that has just read the node's monotonic clock. */
  public void touch(long nowMs) {
    if (Math.abs(nowMs - lastUsedMs) >= GRAIN_MS) {
      lastUsedMs = nowMs;
    }
    if (!active()) {
      activate();
    }
  }

  /** Makes the function run on this node until the node stops, regardless of its lease and its instances. */
  void pin() {
    isPinned = true;
    touch();
  }

  boolean isPinned() {
    return isPinned;
  }

  private void activate() {
    State before = state.compareAndExchange(State.INACTIVE, State.ACTIVE);
    if (before == State.INACTIVE) {
      uses.activated(function);
    } else if (before == State.RELEASED) {
      uses.joined(function).touch();
    }
  }

  /** Returns false if the function is active, and so cannot be released. */
  boolean release() {
    return state.compareAndSet(State.INACTIVE, State.RELEASED);
  }

  boolean active() {
    return state.get() == State.ACTIVE;
  }

  public long lastUsedMs() {
    return lastUsedMs;
  }

  public void deactivate() {
    state.compareAndSet(State.ACTIVE, State.INACTIVE);
  }
}
