package io.miso.bench.against;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MachineLoad;
import io.miso.bench.comparison.Measurement;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.unary.CounterClient;
import io.miso.bench.unary.H2load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Measures two builds in turns. Each round has new processes on both sides: a JVM compiles the same program better in one run than in the next, which
 * would otherwise look like a difference between the builds.
 */
public final class AgainstBenchmark {
  private static final int FEWEST_ROUNDS = 20;

  private static final int MOST_ROUNDS = 100;

  private static final String WAY = "--way";

  private static final List<String> USUAL = List.of("unary", "session", "embedded");

  private static final String ROUNDS = "--rounds";

  private static final String SCRAPE = "--scrape";

  private static final String SECURE = "--secure";

  /** What both sides did in one round. */
  private record Pair(Measurement before, Measurement after) {
    double ratio(ToDoubleFunction<Measurement> figure) {
      return figure.applyAsDouble(after) / figure.applyAsDouble(before);
    }

    Pair plus(Pair other) {
      return new Pair(before.plus(other.before), after.plus(other.after));
    }
  }

  private final Build before;
  private final Build after;
  private final List<String> only;
  private final int rounds;
  private final int most;
  private final int warmup;
  private final int seconds;
  private final double loss;

  private AgainstBenchmark(Build before, Build after, Arguments arguments) {
    this.before = before;
    this.after = after;
    this.only = arguments.all(WAY);
    this.rounds = arguments.number(ROUNDS, FEWEST_ROUNDS, FEWEST_ROUNDS);
    this.most = arguments.number("--most", rounds, Math.max(rounds, MOST_ROUNDS));
    this.warmup = arguments.number("--warmup", 1, 3);
    this.seconds = arguments.number("--seconds", 1, 10);
    this.loss = arguments.number("--loss", 0, 3) / 100.0;
  }

  /**
   * Exits with 0 where nothing is known to be slower or dearer than allowed, with 2 where something is.
   *
   * @param args the checkouts of both builds, then options
   */
  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(
          Set.of(WAY, ROUNDS, "--most", "--warmup", "--seconds", "--loss", SCRAPE, SECURE),
          Arrays.copyOfRange(args, 2, args.length));
      AgainstBenchmark benchmark = new AgainstBenchmark(
          new Build(Path.of(args[0]), Duration.ZERO, null),
          new Build(
              Path.of(args[1]),
              Duration.ofSeconds(arguments.number(SCRAPE, 0, 0)),
              arguments.number(SECURE, 0, 0) > 0 ? Proofs.create() : null),
          arguments);
      benchmark.run(report);
    });
  }

  private void run(Report report) throws IOException, InterruptedException {
    report.setting(
        "builds",
        List.of(
            before.home().getFileName().toString(), after.home().getFileName().toString()));
    report.setting("storage mode", Daemon.storage());
    report.setting("seconds per round and build", seconds);
    Path body = Files.createTempFile("miso-bench", ".grpc");
    try {
      Files.write(body, CounterClient.body());
      H2load h2load = new H2load(body);
      Map<String, Sides.Start> ways = new LinkedHashMap<>();
      ways.put("unary", Sides.apart(build -> Way.unary(build, h2load)));
      ways.put("calls", Sides.apart(Way::calls));
      ways.put("session", Sides.apart(Way::session));
      ways.put("embedded", Sides.apart(Way::embedded));
      ways.put("replicated", Sides.apart(Replicated::many));
      ways.put("convergence", Sides.apart(Replicated::oneByOne));
      ways.put("metrics", Sides::metrics);
      for (String way : only) {
        if (!ways.containsKey(way)) {
          throw new Arguments.Wrong(
              "%s: '%s' is not one of %s".formatted(WAY, way, String.join(", ", ways.keySet())));
        }
      }
      ways.keySet().retainAll(only.isEmpty() ? USUAL : only);
      compare(report, ways);
    } finally {
      Files.delete(body);
    }
  }

  private void compare(Report report, Map<String, Sides.Start> ways)
      throws IOException, InterruptedException {
    Map<String, List<Pair>> measured = new LinkedHashMap<>();
    for (Map.Entry<String, Sides.Start> way : ways.entrySet()) {
      List<Pair> pairs = new ArrayList<>();
      measured.put(way.getKey(), pairs);
      while (pairs.size() < rounds || (pairs.size() < most && !isSettled(pairs))) {
        Pair pair = round(way.getValue(), pairs.size() % 2 == 0);
        pairs.add(pair);
        System.out.printf(
            "%s, round %d: %.3f (%.0f/s, %.0f/s before), CPU %.3f%n",
            way.getKey(),
            pairs.size(),
            pair.ratio(Measurement::requestsPerSecond),
            pair.after().requestsPerSecond(),
            pair.before().requestsPerSecond(),
            pair.ratio(Measurement::cpuMicros));
      }
    }
    MachineLoad.report();
    Table table = report.table("after / before", "rounds", "95 % interval of the median", "");
    Plot plot = report.plot("rounds", new Plot("ops/s, after / before", "round"));
    measured.forEach((way, pairs) -> {
      row(report, table, way + ", ops/s", pairs, true);
      row(report, table, way + ", CPU per op", pairs, false);
      IntStream.range(0, pairs.size())
          .forEach(i -> plot.add(way, i + 1, pairs.get(i).ratio(Measurement::requestsPerSecond)));
    });
  }

  private boolean isSettled(List<Pair> pairs) {
    return isNarrow(ratio(pairs, true)) && isNarrow(ratio(pairs, false));
  }

  /** Of an interval wider than what may be lost nobody can tell whether that much is lost. */
  private boolean isNarrow(Ratio ratio) {
    return ratio.width() <= loss;
  }

  private static Ratio ratio(List<Pair> pairs, boolean ofSpeed) {
    return Ratio.of(ratios(pairs, ofSpeed).figures());
  }

  private static Series ratios(List<Pair> pairs, boolean ofSpeed) {
    return Series.of(
        pairs,
        pair -> pair.ratio(ofSpeed ? Measurement::requestsPerSecond : Measurement::cpuMicros));
  }

  private Pair round(Sides.Start start, boolean beforeFirst)
      throws IOException, InterruptedException {
    try (Sides sides = start.of(before, after)) {
      Way one = beforeFirst ? sides.before() : sides.after();
      Way other = beforeFirst ? sides.after() : sides.before();
      // In turns as well: a JVM that idles after its warm-up has its classes compiled meanwhile.
      int turns = one.turnsPerSecond();
      int slice = one.fewest();
      for (int turn = 0; turn < warmup * turns; turn++) {
        Pair warm = turn(one, other, slice, turn);
        double slower =
            Math.min(warm.before().requestsPerSecond(), warm.after().requestsPerSecond());
        slice = (int) Math.max(one.fewest(), (7 * slice + slower / turns) / 8);
      }
      Pair sum = new Pair(new Measurement(0, 0, 0), new Measurement(0, 0, 0));
      for (int turn = 0; turn < seconds * turns; turn++) {
        sum = sum.plus(turn(one, other, slice, turn));
      }
      one.check();
      other.check();
      return beforeFirst ? sum : new Pair(/* before= */ sum.after(), /* after= */ sum.before());
    }
  }

  /** One, other, other, one: neither is always measured on a machine that got warmer. */
  private static Pair turn(Way one, Way other, int operations, int turn)
      throws IOException, InterruptedException {
    if (turn % 2 == 0) {
      Measurement ofOne = one.add(operations);
      return new Pair(ofOne, other.add(operations));
    }
    Measurement ofOther = other.add(operations);
    return new Pair(one.add(operations), ofOther);
  }

  /** Missed where the whole interval is on the wrong side of what is allowed. */
  private void row(
      Report report, Table table, String what, List<Pair> pairs, boolean moreIsBetter) {
    Ratio ratio = ratio(pairs, moreIsBetter);
    double bound = moreIsBetter ? 1 - loss : 1 / (1 - loss);
    boolean missed = moreIsBetter ? ratio.high() < bound : ratio.low() > bound;
    report.target(
        what,
        ratios(pairs, moreIsBetter),
        "not shown to be " + (moreIsBetter ? "below " : "above ") + Table.text(bound),
        !missed);
    table.row(
        what,
        pairs.size(),
        String.format(Locale.ROOT, "%.3f to %.3f", ratio.low(), ratio.high()),
        missed || isNarrow(ratio) ? "" : "inconclusive: run more rounds");
  }
}
