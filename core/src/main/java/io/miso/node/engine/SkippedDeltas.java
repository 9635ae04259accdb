package io.miso.node.engine;

import java.time.Duration;
import java.util.List;

/**
 * Makes up for the deltas that one function did not keep because it had no peer. A peer that appears
 * later compares digests, but those lack the changes that are not on disk yet. If one appears that
 * early, it is sent the replicas that changed.
 */
final class SkippedDeltas {
  private static final Duration CHECK_AFTER = Duration.ofMillis(100);

  private final Shard shard;
  private final String function;
  private boolean checkScheduled;

  SkippedDeltas(Shard shard, String function) {
    this.shard = shard;
    this.function = function;
  }

  /** Notes that a delta was not kept. */
  void add() {
    if (!checkScheduled) {
      checkScheduled = true;
      long sinceMs = shard.clock.steadyMillis();
      shard.actor.tellAfter(this, CHECK_AFTER, () -> check(sinceMs));
    }
  }

  private void check(long sinceMs) {
    checkScheduled = false;
    if (!sendIfNeeded(sinceMs)) {
      shard.scope.durability().whenSaved(() -> shard.tell(() -> sendIfNeeded(sinceMs)));
    }
  }

  /** Returns false if the function still has no peer. */
  private boolean sendIfNeeded(long sinceMs) {
    boolean hasTargets = shard.scope.replication().hasTargets(function);
    if (hasTargets) {
      shard.walk(function, object -> true, slice -> send(slice, sinceMs), () -> {});
    }
    return hasTargets;
  }

  private void send(List<Replica> replicas, long sinceMs) {
    List<Replica> changed = replicas.stream()
        .filter(replica -> replica.quietAtMs() >= sinceMs && replica.hasContent())
        .toList();
    changed.forEach(replica -> replica.updater().resend());
    UnsentChanges.send(shard, changed);
  }
}
