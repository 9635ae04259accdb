package io.miso.bench.everyday;

import static io.miso.bench.everyday.Workload.COUNTERS;
import static io.miso.bench.everyday.Workload.COUNTERS_PIPELINED;
import static io.miso.bench.everyday.Workload.COUNTERS_TASKS;
import static io.miso.bench.everyday.Workload.OBJECTS_PIPELINED;
import static io.miso.bench.everyday.Workload.ONE_CALLER;
import static io.miso.bench.everyday.Workload.ONE_COUNTER;
import static io.miso.bench.everyday.Workload.RATE_LIMITER;
import static io.miso.bench.everyday.Workload.REGISTERS_PIPELINED;
import static io.miso.bench.everyday.Workload.SESSIONS;
import static io.miso.bench.everyday.Workload.TTL_PIPELINED;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Two stores to compare, and the lowest acceptable ratio of their throughputs for each workload. */
enum Setup {
  ALONE("daemon / Redis"),
  EMBEDDED("embedded node / Redis, no storage"),
  EMBEDDED_STORAGE("embedded node with storage / without"),
  EMBEDDED_PEER("embedded node with a peer, until replicated / alone"),
  PYTHON("Python SDK / redis-py"),
  NODE("TypeScript SDK / ioredis");

  static final List<Setup> DEFAULT = List.of(ALONE, EMBEDDED);

  final String description;

  Setup(String description) {
    this.description = description;
  }

  Store startSubject() throws Exception {
    return switch (this) {
      case ALONE, PYTHON, NODE -> MisoStore.daemon();
      case EMBEDDED -> MisoStore.embedded(1, false);
      case EMBEDDED_STORAGE -> MisoStore.embedded(1, true);
      case EMBEDDED_PEER -> MisoStore.embedded(2, true);
    };
  }

  Store startBaseline() throws Exception {
    return switch (this) {
      case ALONE, PYTHON, NODE -> RedisStore.start(true);
      case EMBEDDED -> RedisStore.start(false);
      case EMBEDDED_STORAGE -> MisoStore.embedded(1, false);
      case EMBEDDED_PEER -> MisoStore.embedded(1, true);
    };
  }

  /** Returns the workloads of this setup, in the order in which they run, with their targets. */
  Map<Workload, Double> targets() {
    return new EnumMap<>(
        switch (this) {
          case ALONE -> daemonTargets(0.9, 1.0, 0.5);
          case PYTHON -> pythonTargets();
          case NODE -> daemonTargets(0.9, 0.9, 0.9);
          case EMBEDDED ->
            Map.ofEntries(
                Map.entry(COUNTERS_PIPELINED, 1.0),
                Map.entry(TTL_PIPELINED, 0.7),
                Map.entry(REGISTERS_PIPELINED, 0.7),
                Map.entry(OBJECTS_PIPELINED, 0.3));
          case EMBEDDED_STORAGE -> Map.of(COUNTERS_PIPELINED, 0.7);
          case EMBEDDED_PEER -> Map.of(COUNTERS_PIPELINED, 0.5);
        });
  }

  private static Map<Workload, Double> pythonTargets() {
    Map<Workload, Double> targets = new EnumMap<>(daemonTargets(0.9, 0.9, 0.9));
    targets.put(COUNTERS_TASKS, 0.9);
    return targets;
  }

  private static Map<Workload, Double> daemonTargets(
      double oneCaller, double sixteenCallers, double pipelined) {
    return Map.ofEntries(
        Map.entry(ONE_CALLER, oneCaller),
        Map.entry(ONE_COUNTER, sixteenCallers),
        Map.entry(COUNTERS, sixteenCallers),
        Map.entry(SESSIONS, sixteenCallers),
        Map.entry(RATE_LIMITER, sixteenCallers),
        Map.entry(COUNTERS_PIPELINED, pipelined));
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
