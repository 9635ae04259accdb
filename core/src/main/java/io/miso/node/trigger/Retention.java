package io.miso.node.trigger;

import io.miso.grpc.replication.v1.TriggerDefinition;
import java.time.Duration;

/** The period in which a trigger that has left the configuration is paused and keeps its progress, because a typing error may be the cause. */
final class Retention {
  static final Duration PERIOD = Duration.ofDays(7);

  private Retention() {}

  /** A node of release 0.5 keeps the time of the removal if it resumes or replaces the trigger. */
  static boolean applies(TriggerDefinition definition) {
    return definition.hasSpec()
        && definition.getRemovalMs() != 0
        && definition.getIsPaused()
        && definition.getIsConfigured();
  }

  static TriggerDefinition.Builder begin(TriggerDefinition definition, long timeMs) {
    return definition.toBuilder()
        .setRemovalMs(timeMs + PERIOD.toMillis())
        .setWasPaused(definition.getIsPaused())
        .setIsPaused(true);
  }

  /** Cancels the removal, if there is one. The trigger then no longer depends on the configuration. */
  static TriggerDefinition.Builder cancel(TriggerDefinition definition) {
    TriggerDefinition.Builder kept = definition.toBuilder().clearRemovalMs().clearWasPaused();
    return applies(definition)
        ? kept.setIsPaused(definition.getWasPaused()).setIsConfigured(false)
        : kept;
  }
}
