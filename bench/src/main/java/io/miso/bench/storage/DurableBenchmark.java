package io.miso.bench.storage;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.node.MisoNode;
import io.miso.node.storage.Disk;
import io.miso.node.storage.MvDisk;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Callers that each add to a counter of their own on a node in storage mode sync, beside the bare store, which commits a record for each of them at a time. */
public final class DurableBenchmark {
  private static final int CALLERS = 64;
  private static final int COMMITS = 1_000;

  /** Of a counter that one node wrote, with its names. */
  private static final int RECORD_BYTES = 150;

  private static final String MISO = "MISO, embedded";
  private static final String BARE = "the bare store";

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
          Disk disk = MvDisk.open(Daemon.directory())) {
        Turns<String, Double> turns = new Turns<String, Double>()
            .add(MISO, () -> add(miso))
            .add(BARE, () -> commit(disk))
            .run(report, 6, rounds);
        turns.show(report, "changes", "", Map.of("changes on disk a second", Double::doubleValue));
        report.atLeast(
            "mode `sync`, 64 callers / group commits of the bare store",
            turns.ratio(MISO, BARE, Double::doubleValue),
            0.8);
      }
    });
  }

  private static double add(Miso miso) {
    long began = System.nanoTime();
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (int caller = 0; caller < CALLERS; caller++) {
      PNCounter counter = miso.statefulObject().getPNCounter("counter-" + caller);
      callers.add(new CompletableFuture<>());
      addOn(counter, callers.get(caller), COMMITS);
    }
    callers.forEach(CompletableFuture::join);
    double perSecond = perSecond(began);
    Report.require(
        "what is left of the counter by the additions of a turn",
        miso.statefulObject().getPNCounter("counter-0").getValue() % COMMITS,
        0);
    return perSecond;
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

  private static double commit(Disk disk) throws IOException {
    Map<Long, byte[]> records = new TreeMap<>();
    LongStream.range(0, CALLERS).forEach(number -> records.put(number, new byte[RECORD_BYTES]));
    long began = System.nanoTime();
    for (int i = 0; i < COMMITS; i++) {
      disk.commit(records, List.of());
    }
    return perSecond(began);
  }

  private static double perSecond(long began) {
    return CALLERS * COMMITS / Wait.millisSince(began) * 1e3;
  }
}
