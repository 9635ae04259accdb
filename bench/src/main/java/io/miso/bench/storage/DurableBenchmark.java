package io.miso.bench.storage;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.node.MisoNode;
import io.miso.node.NodeMetrics;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/** Callers that each add to a counter of their own on a node in storage mode sync, beside the bare store, which commits a record for each of them at a time. */
public final class DurableBenchmark {
  private static final int CALLERS = 64;
  private static final int COMMITS = 1_000;

  /** Of a counter that one node wrote, with its names. */
  private static final int RECORD_BYTES = 150;

  private static final String MISO = "MISO, embedded";
  private static final String BARE = "bare store";

  /**
   * What a turn came to.
   *
   * @param commitMs from the beginning of one to that of the next
   * @param processorMs of all threads meanwhile
   */
  private record Turn(double perSecond, double inACommit, double commitMs, double processorMs) {
    static Turn of(double millis, long processorNanos, double commits) {
      return new Turn(
          CALLERS * COMMITS / millis * 1e3,
          CALLERS * COMMITS / commits,
          millis / commits,
          processorNanos / 1e6 / commits);
    }
  }

  private DurableBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      int rounds = report.setting(
          "rounds", new Arguments(Set.of("--rounds"), args).number("--rounds", 1, 11));
      try (MisoNode node = LocalNodes.start(Map.of(
              "miso.storage.mode",
              "sync",
              "miso.storage.directory",
              Daemon.directory().toString()));
          Miso miso = EmbeddedMiso.of(node, "bench");
          DataDirectory directory = DataDirectory.take(Daemon.directory());
          KeyValueStore store = directory.openStore(node.settings().storage().memoryBytes())) {
        Turns<String, Turn> turns = new Turns<String, Turn>()
            .add(MISO, () -> add(node, miso))
            .add(BARE, () -> commit(store))
            .run(report, 6, rounds);
        Map<String, ToDoubleFunction<Turn>> columns = new LinkedHashMap<>();
        columns.put("durable writes/s", Turn::perSecond);
        columns.put("writes per commit", Turn::inACommit);
        columns.put("time per commit, ms", Turn::commitMs);
        columns.put("CPU per commit, ms", Turn::processorMs);
        turns.show(report, "changes", "", columns);
        report.atLeast(
            "throughput in mode `sync`, 64 callers: MISO / bare store",
            turns.ratio(MISO, BARE, Turn::perSecond),
            0.8);
      }
    });
  }

  private static Turn add(MisoNode node, Miso miso) {
    double before = commits(node);
    long processor = LocalNodes.processorNanos();
    long began = System.nanoTime();
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (int caller = 0; caller < CALLERS; caller++) {
      PNCounter counter = miso.statefulObject().getPNCounter("counter-" + caller);
      callers.add(new CompletableFuture<>());
      addOn(counter, callers.get(caller), COMMITS);
    }
    callers.forEach(CompletableFuture::join);
    Turn turn = Turn.of(
        Wait.millisSince(began), LocalNodes.processorNanos() - processor, commits(node) - before);
    Report.require(
        "the counter modulo the additions per turn",
        miso.statefulObject().getPNCounter("counter-0").getValue() % COMMITS,
        0);
    return turn;
  }

  /** So far. Metrics are open for that moment alone, as they count operations meanwhile. */
  private static double commits(MisoNode node) {
    try (NodeMetrics metrics = new NodeMetrics(node)) {
      MeterRegistry registry = new SimpleMeterRegistry();
      metrics.bindTo(registry);
      metrics.refresh().toCompletableFuture().join();
      return registry.get("miso.storage.commits").functionTimer().count();
    }
  }

  private static void addOn(PNCounter counter, CompletableFuture<Void> done, int left) {
    counter.addAsync(1).whenComplete((sum, failure) -> {
      if (failure != null) {
        done.completeExceptionally(failure);
      } else if (left == 1) {
        done.complete(null);
      } else {
        addOn(counter, done, left - 1);
      }
    });
  }

  private static Turn commit(KeyValueStore store) throws IOException {
    Batch records = new Batch();
    for (int caller = 0; caller < CALLERS; caller++) {
      records.put(new byte[] {(byte) caller}, new byte[RECORD_BYTES]);
    }
    long processor = LocalNodes.processorNanos();
    long began = System.nanoTime();
    for (int i = 0; i < COMMITS; i++) {
      store.write(records);
    }
    return Turn.of(Wait.millisSince(began), LocalNodes.processorNanos() - processor, COMMITS);
  }
}
