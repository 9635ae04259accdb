package io.miso.node.engine.tombstone;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Tracks for how long each function with state on this node has been unwanted here. Pure. */
public final class Unwanted {
  private final long dropAfterMs;
  private final Map<String, Long> sinceMs = new HashMap<>();

  public Unwanted(Duration dropAfter) {
    this.dropAfterMs = dropAfter.toMillis();
  }

  /** Returns true if the function has been unwanted for long enough to drop its state. */
  public boolean isDue(String function, boolean wanted, long nowMs) {
    if (wanted) {
      sinceMs.remove(function);
      return false;
    }
    Long since = sinceMs.putIfAbsent(function, nowMs);
    return since != null && nowMs - since >= dropAfterMs;
  }

  /** Forgets all functions except these. */
  public void retain(Collection<String> functions) {
    sinceMs.keySet().retainAll(functions);
  }
}
