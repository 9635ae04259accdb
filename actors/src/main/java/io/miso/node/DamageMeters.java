package io.miso.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One gauge for each damaged CRDT that the status names. The status lists only a few, which bounds the number of series. Not thread-safe. */
final class DamageMeters {
  private final Map<String, Meter> meters = new HashMap<>();

  /** Registers the gauges of these CRDTs, and removes all others. */
  void show(List<String> crdts, MeterRegistry registry) {
    meters.forEach((crdt, meter) -> {
      if (!crdts.contains(crdt)) {
        registry.remove(meter);
      }
    });
    meters.keySet().retainAll(crdts);
    for (String crdt : crdts) {
      meters.computeIfAbsent(
          crdt,
          same -> Gauge.builder("miso.storage.damaged.crdt", () -> 1)
              .description("1 while the stored state of the CRDT is damaged")
              .tag("crdt", crdt)
              .register(registry));
    }
  }
}
