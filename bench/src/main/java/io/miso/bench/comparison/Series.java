package io.miso.bench.comparison;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/** One figure of one contender, in the order of rounds. */
public final class Series {
  private final double[] figures;

  private Series(double[] figures) {
    this.figures = figures;
  }

  public static <T> Series of(Collection<T> rounds, ToDoubleFunction<T> figure) {
    return new Series(rounds.stream().mapToDouble(figure).toArray());
  }

  public static Series of(double... figures) {
    return new Series(figures.clone());
  }

  public double[] figures() {
    return figures.clone();
  }

  public int size() {
    return figures.length;
  }

  /** The least figure that this share of all does not exceed. */
  public double quantile(double share) {
    return Arrays.stream(figures)
        .sorted()
        .toArray()[Math.max(0, (int) Math.ceil(share * figures.length) - 1)];
  }

  public double median() {
    return median(figures);
  }

  public double most() {
    return Arrays.stream(figures).max().orElse(0);
  }

  /** The rounds' own ratios. */
  public Series over(Series baseline) {
    double[] ratios = new double[figures.length];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = figures[i] / baseline.figures[i];
    }
    return new Series(ratios);
  }

  static double median(double... values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
