package io.miso.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.miso.grpc.node.v1.TriggerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The meters of each trigger. Not thread-safe. */
final class TriggerMeters {
  private final Map<String, List<Meter>> meters = new HashMap<>();
  private volatile Map<String, TriggerStatus> latest = Map.of();

  /** Registers the meters of these triggers, and removes all others. */
  void show(List<TriggerStatus> triggers, MeterRegistry registry) {
    latest = triggers.stream().collect(Collectors.toMap(TriggerStatus::getName, status -> status));
    meters.forEach((name, own) -> {
      if (!latest.containsKey(name)) {
        own.forEach(registry::remove);
      }
    });
    meters.keySet().retainAll(latest.keySet());
    latest.keySet().forEach(name -> meters.computeIfAbsent(name, same -> register(name, registry)));
  }

  private List<Meter> register(String trigger, MeterRegistry into) {
    return List.of(
        counter(
                trigger,
                "miso.trigger.delivered",
                "Events that this node has delivered",
                TriggerStatus::getDeliveredHere)
            .register(into),
        counter(
                trigger,
                "miso.trigger.errors",
                "Failed requests of this node",
                TriggerStatus::getFailedHere)
            .register(into),
        counter(
                trigger,
                "miso.trigger.trimmed",
                "Entries that this node found removed before their delivery",
                TriggerStatus::getTrimmedHere)
            .register(into),
        gauge(
                trigger,
                "miso.trigger.lag.seconds",
                "For how long a key has had undelivered changes",
                status -> status.getFigures().getLagMs() / 1_000.0)
            .register(into),
        gauge(trigger, "miso.trigger.pending", "Events that are known to wait", status ->
                (double) status.getFigures().getPending())
            .register(into),
        gauge(
                trigger,
                "miso.trigger.dead.letters",
                "Events that wait for 'miso trigger retry'",
                status -> (double) status.getFigures().getDeadLetters())
            .register(into),
        gauge(
                trigger,
                "miso.trigger.paused",
                "1 while the trigger is paused",
                status -> status.getState().equals("paused") ? 1 : 0)
            .register(into),
        gauge(
                trigger,
                "miso.trigger.delivering",
                "1 on the node that delivers",
                status -> status.getDeliversHere() ? 1 : 0)
            .register(into));
  }

  private FunctionCounter.Builder<TriggerMeters> counter(
      String trigger, String name, String description, ToDoubleFunction<TriggerStatus> value) {
    return FunctionCounter.builder(name, this, all -> value.applyAsDouble(all.status(trigger)))
        .description(description)
        .tag("trigger", trigger);
  }

  private Gauge.Builder<TriggerMeters> gauge(
      String trigger, String name, String description, ToDoubleFunction<TriggerStatus> value) {
    return Gauge.builder(name, this, all -> value.applyAsDouble(all.status(trigger)))
        .description(description)
        .tag("trigger", trigger);
  }

  private TriggerStatus status(String trigger) {
    return latest.getOrDefault(trigger, TriggerStatus.getDefaultInstance());
  }
}
