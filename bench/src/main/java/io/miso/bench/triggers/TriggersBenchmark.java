package io.miso.bench.triggers;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import redis.clients.jedis.StreamEntryID;

/** Measures how fast a trigger delivers a backlog, and whether other keys raise the cost of an event. */
public final class TriggersBenchmark {
  private static final int FEW_KEYS = 10_000;
  private static final String BACKLOG = "shop-0:sales";
  private static final int SHOPS = 10;
  private static final int TICKS = 400;
  private static final int SALES_PER_TICK = 20;
  private static final long TICK_NANOS = 10_000_000;

  /** Events per second. */
  private record Rates(double trigger, double worker) {}

  private final Report report;
  private final int events;
  private final int manyKeys;
  private final int warmup;
  private final int rounds;
  private final EventCounter receiver;
  private final Worker worker;

  private TriggersBenchmark(Report report, Arguments arguments, EventCounter receiver)
      throws GeneralSecurityException {
    this.report = report;
    this.events = report.setting("events", arguments.number("--events", 1, 50_000));
    this.manyKeys = report.setting("keys", arguments.number("--keys", FEW_KEYS + 1, 1_000_000));
    this.warmup = report.setting("warmup", arguments.number("--warmup", 0, 2));
    this.rounds = report.setting("rounds", arguments.number("--rounds", 1, 5));
    this.receiver = receiver;
    this.worker = new Worker(receiver.url());
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments =
          new Arguments(Set.of("--events", "--keys", "--rounds", "--warmup"), args);
      try (EventCounter receiver = new EventCounter()) {
        new TriggersBenchmark(report, arguments, receiver).run();
      }
    });
  }

  private void run() throws Exception {
    try (Hub large = new Hub(manyKeys, receiver.url());
        Hub small = new Hub(FEW_KEYS, receiver.url())) {
      Turns<Hub, Rates> backlogs = new Turns<Hub, Rates>()
          .add(small, () -> backlog(small))
          .add(large, () -> backlog(large))
          .run(report, warmup, rounds);
      Map<String, ToDoubleFunction<Rates>> columns = new LinkedHashMap<>();
      columns.put("trigger, events/s", Rates::trigger);
      columns.put("worker, events/s", Rates::worker);
      backlogs.table(report, "backlog", "backlog", columns);
      for (Hub hub : backlogs.contenders()) {
        report.atLeast(
            "events/s among " + hub + ": trigger / worker",
            backlogs.of(hub, rates -> rates.trigger() / rates.worker()),
            0.7);
      }

      Turns<Hub, Double> costs = new Turns<Hub, Double>()
          .add(small, () -> microsPerEvent(small))
          .add(large, () -> microsPerEvent(large))
          .run(report, warmup, rounds);
      costs.table(
          report,
          "steady",
          "steady sales",
          Map.of("daemon's CPU per event, µs", Double::doubleValue));
      report.atMost(
          "CPU per event: " + large + " / " + small,
          costs.ratio(large, small, Double::doubleValue),
          1.3);
    }
  }

  /** The trigger goes first, so any background work that the appends have left slows it, and not the worker. */
  private Rates backlog(Hub hub) throws Exception {
    hub.trigger(Action.PAUSE);
    hub.redis().xgroupCreate(BACKLOG, Worker.GROUP, StreamEntryID.XGROUP_LAST_ENTRY, true);
    hub.sell(BACKLOG, events);
    Report.require("the number of events during the pause", receiver.count(), 0);

    long began = System.nanoTime();
    hub.trigger(Action.RESUME);
    receiver.await(events);
    double triggerMs = Wait.millisSince(began);

    hub.trigger(Action.PAUSE);
    began = System.nanoTime();
    worker.deliver(hub.redis(), BACKLOG, events);
    receiver.await(events);
    double workerMs = Wait.millisSince(began);

    hub.redis().xgroupDestroy(BACKLOG, Worker.GROUP);
    hub.redis().xtrim(BACKLOG, 0, false);
    hub.trigger(Action.RESUME);
    return new Rates(events * 1000.0 / triggerMs, events * 1000.0 / workerMs);
  }

  /** Sells in small steps, so that the trigger has to find a changed key many times. */
  private double microsPerEvent(Hub hub) throws InterruptedException {
    Duration before = hub.cpu();
    long began = System.nanoTime();
    for (int tick = 0; tick < TICKS; tick++) {
      Wait.untilNanoTime(began + tick * TICK_NANOS);
      hub.sell("shop-" + (1 + tick % SHOPS) + ":sales", SALES_PER_TICK);
    }
    receiver.await(TICKS * SALES_PER_TICK);
    return hub.cpu().minus(before).toNanos() / 1000.0 / (TICKS * SALES_PER_TICK);
  }
}
