package io.miso.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.miso.grpc.node.v1.FunctionStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The heap and the disk space of the largest functions. Not thread-safe, apart from the gauges. */
final class FunctionMeters {
  private static final int MAX_FUNCTIONS = 100;

  private record Series(
      String name,
      @Nullable String unit,
      String description,
      ToDoubleFunction<FunctionStatus> value) {}

  private static final List<Series> SERIES = List.of(
      new Series(
          "miso.function.heap",
          "bytes",
          "Estimated heap of a function's CRDTs, for the 100 largest functions",
          FunctionStatus::getHeapBytes),
      new Series(
          "miso.function.disk",
          "bytes",
          "Estimated disk space of a function's CRDTs",
          FunctionStatus::getDiskBytes),
      new Series(
          "miso.function.full",
          null,
          "1 while the heap, the disk or a quota keeps a function from growing",
          function -> function.getFull().isEmpty() ? 0 : 1));

  /** Full functions come first, because a quota can stop a small one. */
  private static final Comparator<FunctionStatus> BY_IMPORTANCE = Comparator.comparing(
          (FunctionStatus function) -> function.getFull().isEmpty())
      .thenComparingLong(function -> -function.getHeapBytes() - function.getDiskBytes());

  private final Map<String, List<Gauge>> gauges = new HashMap<>();
  private volatile Map<String, FunctionStatus> shown = Map.of();

  void show(List<FunctionStatus> functions, MeterRegistry registry) {
    shown = functions.stream()
        .sorted(BY_IMPORTANCE)
        .limit(MAX_FUNCTIONS)
        .collect(Collectors.toMap(FunctionStatus::getFunction, function -> function));
    gauges.forEach((name, meters) -> {
      if (!shown.containsKey(name)) {
        meters.forEach(registry::remove);
      }
    });
    gauges.keySet().retainAll(shown.keySet());
    for (String name : shown.keySet()) {
      gauges.computeIfAbsent(
          name,
          same ->
              SERIES.stream().map(series -> register(series, name, registry)).toList());
    }
  }

  private Gauge register(Series series, String function, MeterRegistry registry) {
    return Gauge.builder(
            series.name(),
            () -> series
                .value()
                .applyAsDouble(shown.getOrDefault(function, FunctionStatus.getDefaultInstance())))
        .description(series.description())
        .baseUnit(series.unit())
        .tag("function", function)
        .register(registry);
  }
}
