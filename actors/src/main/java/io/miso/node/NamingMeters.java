package io.miso.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Gauges for the faults and roles that the status names. The status lists only so many, which bounds the number of series. Not thread-safe. */
final class NamingMeters {

  record Series(String name, String description, Tags tags, long value) {
    Series(String name, String description, Tags tags) {
      this(name, description, tags, 1);
    }
  }

  private final Map<Series, Meter> meters = new HashMap<>();

  /** Registers the gauges of a status, and removes all others. */
  void show(StatusResponse status, MeterRegistry registry) {
    show(seriesOf(status), registry);
  }

  /** Registers these gauges, and removes all others. */
  void show(Set<Series> present, MeterRegistry registry) {
    meters.forEach((series, meter) -> {
      if (!present.contains(series)) {
        registry.remove(meter);
      }
    });
    meters.keySet().retainAll(present);
    for (Series series : present) {
      meters.computeIfAbsent(
          series,
          same -> Gauge.builder(series.name(), series::value)
              .description(series.description())
              .tags(series.tags())
              .register(registry));
    }
  }

  private static Set<Series> seriesOf(StatusResponse status) {
    Set<Series> all = new HashSet<>(FailoverSeries.of(status));
    status
        .getStorage()
        .getDamagedList()
        .forEach(crdt -> all.add(new Series(
            "miso.storage.damaged.crdt",
            "1 while the stored state of the CRDT is damaged",
            Tags.of("crdt", crdt))));
    status.getPrimariesList().stream()
        .filter(primary -> !primary.getFault().isEmpty())
        .forEach(primary -> all.add(new Series(
            "miso.primary.unavailable",
            "1 while this node can neither serve the function nor reach its primary",
            Tags.of("function", primary.getFunction(), "primary", primary.getNode()))));
    status
        .getRedis()
        .getUnsafeUsesList()
        .forEach(use -> all.add(new Series(
            "miso.primary.needed",
            "1 if clients of two nodes have used a key in a way that is not safe without a primary",
            Tags.of(
                "function",
                use.getFunction(),
                "key",
                use.getKey(),
                "pattern",
                use.getPattern(),
                "remedy",
                use.getRemedy()))));
    return all;
  }
}
