package io.miso.bench.report;

import io.miso.bench.comparison.Series;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Contenders that take turns, in another order in each round, so that the mood of the machine falls on all of them alike. */
public final class Turns<K, R> {
  private final Map<K, Callable<R>> contenders = new LinkedHashMap<>();
  private final Map<K, List<R>> results = new HashMap<>();

  public Turns<K, R> add(K contender, Callable<R> turn) {
    contenders.put(contender, turn);
    return this;
  }

  public List<K> contenders() {
    return List.copyOf(contenders.keySet());
  }

  /** Keeps the results of the rounds after those that warm up. */
  public Turns<K, R> run(Report report, int warmup, int rounds) throws Exception {
    List<Map.Entry<K, Callable<R>>> order = new ArrayList<>(contenders.entrySet());
    Random random = new Random(1);
    for (int round = -warmup; round < rounds; round++) {
      report.progress(
          round < 0
              ? "warm-up round " + (warmup + round + 1) + " of " + warmup
              : "round " + (round + 1) + " of " + rounds);
      Collections.shuffle(order, random);
      for (Map.Entry<K, Callable<R>> contender : order) {
        R result = contender.getValue().call();
        if (round >= 0) {
          results.computeIfAbsent(contender.getKey(), key -> new ArrayList<>()).add(result);
        }
      }
    }
    return this;
  }

  /** Of each round, the figure of one contender divided by that of another. */
  public Series ratio(K contender, K baseline, ToDoubleFunction<R> figure) {
    return of(contender, figure).over(of(baseline, figure));
  }

  /** Returns the medians of two contenders as text, for example "8,000 / 44,000". */
  public String medians(K contender, K baseline, ToDoubleFunction<R> figure) {
    return Table.text(of(contender, figure).median()) + " / "
        + Table.text(of(baseline, figure).median());
  }

  /** Adds their {@link #table} and a plot of its first column. */
  public void show(
      Report report, String name, String along, Map<String, ToDoubleFunction<R>> columns) {
    table(report, name, along, columns);
    Map.Entry<String, ToDoubleFunction<R>> first = columns.entrySet().iterator().next();
    Plot plot = report.plot(name, new Plot(first.getKey(), along));
    for (K contender : contenders.keySet()) {
      plot.add(name, Table.text(contender), of(contender, first.getValue()).median());
    }
  }

  /**
   * Adds a table with a row for each contender, and its samples.
   *
   * @param along what tells the contenders apart
   */
  public void table(
      Report report, String name, String along, Map<String, ToDoubleFunction<R>> columns) {
    Table table = report.table(
        Stream.concat(Stream.of(along), columns.keySet().stream()).toArray(String[]::new));
    for (K contender : contenders.keySet()) {
      List<Object> row = new ArrayList<>(List.of(contender));
      columns.forEach((column, figure) ->
          row.add(report.samples(name + "; " + contender + "; " + column, of(contender, figure))));
      table.row(row.toArray());
    }
  }

  public Series of(K contender, ToDoubleFunction<R> figure) {
    return Series.of(Objects.requireNonNull(results.get(contender), "had no turn"), figure);
  }
}
