package io.miso.bench.memory;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.session.Outstanding;
import io.miso.crdt.CrdtType;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The heap that a small counter takes just after it was changed, some seconds later, and once it is on disk alone. */
public final class MemoryBenchmark {
  private static final int COUNTERS = 100_000;
  private static final int UNDER_WAY = 100;

  /** So few that the first still has its actor when the last was changed. */
  private static final int BUSY = 2_000;

  /** Until a change has left, and is on disk. */
  private static final long SENT_MS = 400;

  /** Until nothing of any is under way; none is idle yet. */
  private static final long ACTIVE_SECONDS = 15;

  /** Until copies that are idle after a second have left memory, and were compared. */
  private static final long IDLE_SECONDS = 25;

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("bench");

  private MemoryBenchmark() {}

  /** Takes how many counters, or nothing. */
  public static void main(String[] args) {
    Report.of(report -> {
      int counters = report.setting(
          "counters", args.length == 0 ? COUNTERS : Arguments.number("COUNTERS", 1, args[0]));
      Plot plot = report.plot("heap", new Plot("Heap per small counter, bytes", ""));
      double passivated = passivatedBytes(counters);
      plot.add("heap", "passivated, no storage", passivated);
      report.atMost(
          "heap per passivated counter without storage, bytes", Series.of(passivated), 400);
      double withActor;
      try (MisoNode node =
          LocalNodes.start(Map.of("miso.storage.directory", Daemon.directory().toString()))) {
        long before = LocalNodes.heapBytes();
        Function<String, Series> each = when -> {
          double bytes = (double) (LocalNodes.heapBytes() - before) / counters;
          plot.add("heap", when, bytes);
          report.progress("measured: " + when);
          return Series.of(bytes);
        };
        Report.require("refusals", add(node.operations(), counters, 1), 0);
        report.atMost(
            "heap per counter just after the writes, bytes", each.apply("just changed"), 1_000);
        TimeUnit.SECONDS.sleep(ACTIVE_SECONDS);
        Series resting = each.apply("changed 15 s ago");
        report.atMost("heap per counter 15 s later, bytes", resting, 1_000);
        int busy = Math.min(counters, BUSY);
        long quiet = LocalNodes.heapBytes();
        Report.require(
            "refusals",
            add(node.operations(), busy, 2 * node.settings().engine().activateAfter()),
            0);
        TimeUnit.MILLISECONDS.sleep(SENT_MS);
        withActor = resting.median() + (double) (LocalNodes.heapBytes() - quiet) / busy;
      }
      report.progress("two nodes with evicted counters");
      double idle = idleBytes(counters);
      plot.add("heap", "evicted", idle);
      report.atMost(
          "heap per additional evicted counter on a node with a peer, bytes", Series.of(idle), 100);
      plot.add("heap", "with an active actor", withActor);
      report
          .table(
              "heap per counter with an active actor, bytes",
              "heap per bare child actor with a timer, bytes")
          .row(withActor, bareActorBytes(counters));
    });
  }

  /** Measures before any counter is idle, so no state has been packed. */
  private static double passivatedBytes(int counters) throws Exception {
    try (MisoNode node = LocalNodes.start(Map.of())) {
      Report.require("refusals", add(node.operations(), 1, 1), 0);
      long before = LocalNodes.heapBytes();
      Report.require("refusals", add(node.operations(), counters, 1), 0);
      TimeUnit.MILLISECONDS.sleep(SENT_MS);
      return (double) (LocalNodes.heapBytes() - before) / counters;
    }
  }

  /** Of Akka alone: a child that has no state, and whose timer runs. */
  private static double bareActorBytes(int actors) throws InterruptedException {
    CountDownLatch started = new CountDownLatch(actors);
    Behavior<String> child = Behaviors.setup(context -> {
      context.scheduleOnce(Duration.ofHours(1), context.getSelf(), "over");
      started.countDown();
      return Behaviors.receiveMessage(message -> Behaviors.same());
    });
    ActorSystem<String> parent = ActorSystem.create(
        Behaviors.receive((context, name) -> {
          context.spawn(child, name);
          return Behaviors.same();
        }),
        "bare");
    try {
      long before = LocalNodes.heapBytes();
      for (int i = 0; i < actors; i++) {
        parent.tell("counter-" + i);
      }
      started.await();
      return (double) (LocalNodes.heapBytes() - before) / actors;
    } finally {
      parent.terminate();
      parent.getWhenTerminated().toCompletableFuture().join();
    }
  }

  /** What the second half of the counters adds, so that what a node takes for any number of them is left out. */
  private static double idleBytes(int counters) throws Exception {
    try (MisoNode first = idling(List.of());
        MisoNode second = idling(List.of(first.host() + ":" + first.port()))) {
      StatefulObject object = EmbeddedMiso.of(first, OBJECT.function()).statefulObject();
      EmbeddedMiso.of(second, OBJECT.function()).statefulObject().registerServerlessFunction();
      AtomicInteger next = new AtomicInteger();
      int half = (counters + 1) / 2;
      long[] heaps = new long[2];
      for (int step = 0; step < heaps.length; step++) {
        var unused = new Outstanding(
                () -> object.getPNCounter("counter-" + next.getAndIncrement()).addAsync(1), half)
            .run(UNDER_WAY);
        Wait.until(
            "the peer has all counters",
            Duration.ofSeconds(1),
            () -> !object.sync(Duration.ofMinutes(1)).acknowledged().isEmpty());
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        heaps[step] = LocalNodes.heapBytes();
      }
      return (heaps[1] - heaps[0]) / 2.0 / half;
    }
  }

  private static MisoNode idling(List<String> seeds) throws IOException {
    return LocalNodes.start(Map.of(
        "miso.functions.evict-after",
        "1 s",
        "miso.discovery.seeds",
        seeds,
        "miso.storage.directory",
        Daemon.directory().toString()));
  }

  /** So many times in succession to each; answers how many were refused. */
  private static long add(NodeOperations operations, int counters, int times) {
    Deque<CompletableFuture<Outcome>> underWay = new ArrayDeque<>();
    long refused = 0;
    for (int i = 0; i < counters * times; i++) {
      if (underWay.size() == UNDER_WAY) {
        refused += underWay.remove().join() instanceof Outcome.Refused ? 1 : 0;
      }
      underWay.add(operations
          .update(counter(i / times), new Update.CounterAdd(1), Deadline.NONE)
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
