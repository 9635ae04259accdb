package io.miso.bench.sites;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Machine;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A shop and a cloud whose link fails for a while. All contenders run at once, each on its own link. */
public final class SitesBenchmark {
  private static final int ROUND_TRIP_MS = 20;

  private record Contender(Deployment deployment, Load load, List<Long> linkBytes) {}

  private SitesBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments given = new Arguments(Set.of("--warmup", "--seconds", "--outage"), args);
      int warmup = report.setting("warmup", given.number("--warmup", 0, 40));
      int seconds = report.setting("seconds", given.number("--seconds", 1, 30));
      Phase before = new Phase("before", 0, seconds);
      Phase outage =
          before.next("outage", report.setting("outage", given.number("--outage", 3, 20)));
      Phase after = outage.next("after", seconds);
      run(report, new Phase("run", -warmup, after.until()), List.of(before, outage, after), outage);
    });
  }

  private static void run(Report report, Phase whole, List<Phase> phases, Phase outage)
      throws Exception {
    List<Deployment> deployments = deploy(report);
    long origin = System.nanoTime() - TimeUnit.SECONDS.toNanos(whole.from());
    List<Contender> contenders = deployments.stream()
        .map(each -> new Contender(each, new Load(origin, whole), new ArrayList<>()))
        .toList();
    contenders.forEach(each -> each.load().start(each.deployment()));

    report.progress("warming up");
    Wait.untilNanoTime(origin);
    countBytes(contenders);
    for (Phase phase : phases) {
      for (Deployment deployment : deployments) {
        deployment.machine().dropPackets(phase.equals(outage));
      }
      report.progress("phase: " + phase.name());
      Wait.untilNanoTime(origin + TimeUnit.SECONDS.toNanos(phase.until()));
      countBytes(contenders);
    }

    Figures figures = new Figures(report, phases, outage);
    for (Contender each : contenders) {
      Map<Request, List<Served>> all = each.load().await();
      Function<Request, List<Served>> served = request -> Objects.requireNonNull(all.get(request));
      new Contents(each.deployment())
          .check(served.apply(Request.SALE).size(), each.load().salesSent());
      requireOutage(outage, served.apply(Request.TOTAL));
      figures.add(each.deployment().name(), served, each.linkBytes());
    }
  }

  /** Fails if sales reached the cloud in the last second of the outage. */
  private static void requireOutage(Phase outage, List<Served> totals) {
    long counts = new Phase("end", outage.until() - 1, outage.until())
        .select(totals).stream()
            .filter(read -> read.repliedMs() < outage.until() * 1e3)
            .mapToLong(Served::count)
            .distinct()
            .count();
    if (counts > 1) {
      throw new IllegalStateException(
          "the cloud kept receiving sales while the link should have been down");
    }
  }

  private static List<Deployment> deploy(Report report) throws Exception {
    String program = System.getenv("BENCH_BASELINE");
    report.setting("baseline", RedisServer.version(program));
    report.setting("round trip, ms", ROUND_TRIP_MS);
    Machine.joinSwitch();
    List<Deployment> deployments = List.of(
        Deployment.central(cloud(1), program),
        Deployment.withReplica(cloud(2), program),
        Deployment.miso(cloud(3)));
    for (Deployment deployment : deployments) {
      new Contents(deployment).fill();
    }
    return deployments;
  }

  private static Machine cloud(int number) throws Exception {
    Machine machine = Machine.create(number);
    // The shop's own link has no delay, so this one takes that of both ends.
    machine.slow(2 * ROUND_TRIP_MS);
    return machine;
  }

  private static void countBytes(List<Contender> contenders) throws IOException {
    for (Contender each : contenders) {
      each.linkBytes().add(each.deployment().machine().bytes());
    }
  }
}
