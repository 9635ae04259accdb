package io.miso.node.engine.tombstone;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Since when functions that this node has state of are not wanted here: pure. */
public final class Unwanted {
  private final long dropAfterMs;
  private final Map<String, Long> sinceMs = new HashMap<>();

  public Unwanted(Duration dropAfter) {
    this.dropAfterMs = dropAfter.toMillis();
  }

  /** Whether the function was not wanted for long enough that its state may go. */
  public boolean isDue(String function, boolean wanted, long nowMs) {
    if (wanted) {
      sinceMs.remove(function);
      return false;
    }
    Long since = sinceMs.putIfAbsent(function, nowMs);
    return since != null && nowMs - since >= dropAfterMs;
  }

  /** There are no others. */
  public void retain(Collection<String> functions) {
    sinceMs.keySet().retainAll(functions);
  }
}
