package io.miso.bench.failover;

import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/** Compares the failovers of MISO and of Sentinel, with few and with many keys. */
final class OutageComparison {
  static final int FEW_KEYS = 1_000;

  private static final String MISO = "MISO";
  private static final String SENTINEL = "Sentinel";
  private static final String VALUE = "v".repeat(100);
  private static final int KEYS_PER_COMMAND = 500;

  /** The clients' timeout, within which times cannot be told apart. */
  private static final double MAX_GROWTH_MS = 250;

  private record Case(String product, Fault fault, int keys) {}

  private final Report report;
  private final int rounds;
  private final int manyKeys;
  private final Map<Case, List<Outage>> outages = new LinkedHashMap<>();

  OutageComparison(Report report, int rounds, int manyKeys) {
    this.report = report;
    this.rounds = rounds;
    this.manyKeys = manyKeys;
  }

  void run() throws Exception {
    try (ServerSet servers = new MisoSet(MisoSet.FAILOVER)) {
      measure(MISO, servers);
    }
    try (ServerSet servers = new SentinelSet()) {
      measure(SENTINEL, servers);
    }
    addTable();
    addTargets();
  }

  private void measure(String product, ServerSet servers) throws Exception {
    for (int keys : List.of(FEW_KEYS, manyKeys)) {
      fill(servers.awaitPrimary(), keys);
      for (int round = 0; round < rounds; round++) {
        for (Fault fault : Fault.values()) {
          Outage outage = Outage.cause(servers, fault);
          report.progress(product + ", " + label(fault, keys) + ": " + outage);
          outages
              .computeIfAbsent(new Case(product, fault, keys), same -> new ArrayList<>())
              .add(outage);
        }
      }
      try (Jedis client = servers.awaitPrimary().connect()) {
        Report.require("the number of keys in " + product, client.dbSize(), keys);
      }
    }
  }

  static void fill(Server primary, int keys) {
    try (Jedis client = primary.connect()) {
      for (int from = 0; from < keys; from += KEYS_PER_COMMAND) {
        client.mset(IntStream.range(from, Math.min(keys, from + KEYS_PER_COMMAND))
            .boxed()
            .flatMap(key -> Stream.of("key:" + key, VALUE))
            .toArray(String[]::new));
      }
    }
  }

  private void addTable() {
    Table table = report.table(
        "case",
        "pause at the failover, ms",
        "longest pause during the replacement, ms",
        "acknowledged writes",
        "lost writes");
    outages.forEach((each, results) -> {
      String name = each.product() + ", " + label(each.fault(), each.keys());
      table.row(
          name,
          report.samples(name + "; failover", Series.of(results, Outage::failoverMs)),
          report.samples(name + "; replacement", Series.of(results, Outage::replacementMs)),
          results.stream().mapToLong(Outage::acknowledged).sum(),
          results.stream().mapToLong(Outage::lost).sum());
    });
  }

  private void addTargets() {
    for (Fault fault : Fault.values()) {
      for (int keys : List.of(FEW_KEYS, manyKeys)) {
        report.atMost(
            label(fault, keys) + ": pause of MISO / Sentinel",
            pauses(MISO, fault, keys).over(pauses(SENTINEL, fault, keys)),
            fault == Fault.KILL ? 0.5 : 1.5);
      }
      report.atMost(
          fault + ": growth of MISO's pause with the keys, ms",
          Series.of(pauses(MISO, fault, manyKeys).median()
              - pauses(MISO, fault, FEW_KEYS).median()),
          MAX_GROWTH_MS);
    }
    report.atMost(
        "writes that MISO lost",
        Series.of(outages.entrySet().stream()
            .filter(each -> each.getKey().product().equals(MISO))
            .flatMap(each -> each.getValue().stream())
            .mapToDouble(Outage::lost)
            .sum()),
        0);
  }

  private Series pauses(String product, Fault fault, int keys) {
    return Series.of(
        Objects.requireNonNull(outages.get(new Case(product, fault, keys))), Outage::failoverMs);
  }

  private static String label(Fault fault, int keys) {
    return fault + ", " + Table.text(keys) + " keys";
  }
}
