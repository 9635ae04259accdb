package io.miso.bench.memory;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.crdt.CrdtType;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The heap that a small counter takes just after it was changed, and some seconds later. {@link MillionBenchmark} has that of an idle one. */
public final class MemoryBenchmark {
  private static final int COUNTERS = 100_000;
  private static final int UNDER_WAY = 100;

  /** Until nothing of any is under way; none is idle yet. */
  private static final long ACTIVE_SECONDS = 15;

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("bench");

  private MemoryBenchmark() {}

  /** Takes how many counters, or nothing. */
  public static void main(String[] args) {
    Report.of(report -> {
      int counters = report.setting(
          "counters", args.length == 0 ? COUNTERS : Arguments.number("COUNTERS", 1, args[0]));
      Plot plot = report.plot("heap", new Plot("Heap for a small counter, bytes", ""));
      try (MisoNode node = LocalNodes.start(Map.of(
          "miso.limits.crdts-per-object",
          counters,
          "miso.storage.directory",
          Daemon.directory().toString()))) {
        long before = LocalNodes.heapBytes();
        Function<String, Series> each = when -> {
          double bytes = (double) (LocalNodes.heapBytes() - before) / counters;
          plot.add("heap", when, bytes);
          report.progress("measured: " + when);
          return Series.of(bytes);
        };
        report
            .table("additions refused", "heap for a counter that is being changed, bytes")
            .row(add(node.operations(), counters), each.apply("being changed"));
        TimeUnit.SECONDS.sleep(ACTIVE_SECONDS);
        report.atMost(
            "heap for a counter that was changed 15 s ago, bytes",
            each.apply("changed 15 s ago"),
            1_000);
      }
    });
  }

  /** Answers how many were refused. */
  private static long add(NodeOperations operations, int counters) {
    Deque<CompletableFuture<Outcome>> underWay = new ArrayDeque<>();
    long refused = 0;
    for (int i = 0; i < counters; i++) {
      if (underWay.size() == UNDER_WAY) {
        refused += underWay.remove().join() instanceof Outcome.Refused ? 1 : 0;
      }
      underWay.add(operations
          .update(counter(i), new Update.CounterAdd(1), Deadline.NONE)
          .toCompletableFuture());
    }
    for (CompletableFuture<Outcome> last : underWay) {
      refused += last.join() instanceof Outcome.Refused ? 1 : 0;
    }
    return refused;
  }

  private static CrdtKey counter(int number) {
    return new CrdtKey(OBJECT, "counter-" + number, CrdtType.PNCOUNTER);
  }
}
