package io.miso.node.trigger;

import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.node.identity.NodeClock;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what this process has done for one trigger, and logs each kind of problem at most once a minute. */
final class Notices {
  private static final Logger LOG = LoggerFactory.getLogger(Triggers.class);
  private static final long INTERVAL_MS = 60_000;

  private final String name;
  private final NodeClock clock;
  private final Map<String, Long> nextMsByMessage = new HashMap<>();
  private long delivered;
  private long failed;
  private long trimmed;

  Notices(String name, NodeClock clock) {
    this.name = name;
    this.clock = clock;
  }

  void delivering(boolean starts) {
    LOG.info(
        "this node {} delivering the events of trigger '{}'", starts ? "starts" : "stops", name);
  }

  void requestFailed() {
    failed++;
  }

  void failing(String error) {
    warn("trigger '{}' is failing: {}. Retrying; see 'miso trigger list'.", error);
  }

  void recorded(Ledger.Write write) {
    delivered += write.delivered;
    trimmed += write.trimmed;
    if (write.trimmed > 0) {
      warn(
          "trigger '{}' has missed {} entries on this node so far, which were removed before their delivery. Trim less, or let the trigger consume them.",
          trimmed);
    }
    if (!write.rejected.isEmpty()) {
      warn(
          "trigger '{}' has a new dead letter: {}. Fix the cause, and run 'miso trigger retry'.",
          write.rejected.get(0).details().getError());
    }
  }

  private void warn(String message, Object detail) {
    if (clock.steadyMillis() >= nextMsByMessage.getOrDefault(message, Long.MIN_VALUE)) {
      nextMsByMessage.put(message, clock.steadyMillis() + INTERVAL_MS);
      LOG.warn(message, name, detail);
    }
  }

  TriggerStatus.Builder counts() {
    return TriggerStatus.newBuilder()
        .setDeliveredHere(delivered)
        .setFailedHere(failed)
        .setTrimmedHere(trimmed);
  }
}
