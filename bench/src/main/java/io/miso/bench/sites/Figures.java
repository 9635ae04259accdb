package io.miso.bench.sites;

import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Turns the served requests of each contender into tables and plots. */
final class Figures {
  /** A site has caught up once its reads are no staler than this. */
  private static final double FRESH_MS = 1_000;

  private final Report report;
  private final List<Phase> phases;
  private final Phase outage;
  private final Table requests;
  private final Table staleness;
  private final Table recovery;
  private final Plot servedPlot;
  private final Plot stalenessPlot;

  Figures(Report report, List<Phase> phases, Phase outage) {
    this.report = report;
    this.phases = phases;
    this.outage = outage;
    requests = report.table(
        "requests of the shop",
        "phase",
        "lookups served, %",
        "sales served, %",
        "lookup, ms: median / p99",
        "sale, ms: median / p99",
        "link, kB/s");
    staleness = report.table(
        "staleness, ms: median / p99", "phase", "catalogue in the shop", "sales in the cloud");
    recovery = report.table("after the outage", "seconds until both sites read fresh data");
    String axis =
        "seconds; the link is down from %d to %d".formatted(outage.from(), outage.until());
    servedPlot = report.plot("served", new Plot("Requests served in the shop, per second", axis));
    stalenessPlot =
        report.plot("staleness", new Plot("Staleness of the shop's catalogue, seconds", axis));
  }

  /** @param linkBytes the link's byte counter at the start of each phase, and at the end */
  void add(String name, Function<Request, List<Served>> served, List<Long> linkBytes) {
    List<Served> lookups = served.apply(Request.LOOKUP);
    List<Served> sales = served.apply(Request.SALE);
    List<Served> totals = served.apply(Request.TOTAL);
    Staleness inShop = new Staleness(served.apply(Request.UPDATE));
    Staleness inCloud = new Staleness(sales);
    for (int i = 0; i < phases.size(); i++) {
      Phase phase = phases.get(i);
      requests.row(
          name,
          phase.name(),
          percent(phase, lookups, Request.LOOKUP),
          percent(phase, sales, Request.SALE),
          quantiles(phase, lookups, Served::latencyMs),
          quantiles(phase, sales, Served::latencyMs),
          phase.equals(outage)
              ? "-"
              : (linkBytes.get(i + 1) - linkBytes.get(i)) / 1e3 / phase.seconds());
      staleness.row(
          name,
          phase.name(),
          quantiles(phase, lookups, inShop::millis),
          quantiles(phase, totals, inCloud::millis));
    }
    double freshAt = Math.max(freshAtSeconds(lookups, inShop), freshAtSeconds(totals, inCloud));
    recovery.row(name, Double.isFinite(freshAt) ? freshAt - outage.until() : "not within the run");
    plot(name, lookups, sales, inShop);
  }

  private void plot(String name, List<Served> lookups, List<Served> sales, Staleness inShop) {
    double[] served = new double[phases.get(phases.size() - 1).until()];
    for (int at = 0; at < served.length; at++) {
      Phase second = new Phase("second", at, at + 1);
      List<Served> reads = second.select(lookups);
      served[at] = reads.size() + second.select(sales).size();
      servedPlot.add(name, at, served[at]);
      stalenessPlot.add(
          name,
          at,
          reads.isEmpty() ? Double.NaN : Series.of(reads, inShop::millis).most() / 1e3);
    }
    report.samples(name + "; requests served in each second", Series.of(served));
  }

  /** Returns the time of the first reply after both the outage and the last stale read, or infinity. */
  private double freshAtSeconds(List<Served> reads, Staleness age) {
    double staleUntilMs = reads.stream()
        .filter(read -> age.millis(read) > FRESH_MS)
        .mapToDouble(Served::repliedMs)
        .reduce(outage.until() * 1e3, Math::max);
    return reads.stream()
            .mapToDouble(Served::repliedMs)
            .filter(atMs -> atMs > staleUntilMs)
            .min()
            .orElse(Double.POSITIVE_INFINITY)
        / 1e3;
  }

  private static double percent(Phase phase, List<Served> served, Request request) {
    // Rounded down, so that 100 means every request.
    return Math.floor(1_000.0 * phase.select(served).size() / (request.perSecond * phase.seconds()))
        / 10;
  }

  private static String quantiles(
      Phase phase, List<Served> served, ToDoubleFunction<Served> figure) {
    Series series = Series.of(phase.select(served), figure);
    return series.size() == 0
        ? "-"
        : Table.text(series.median()) + " / " + Table.text(series.quantile(0.99));
  }
}
