package io.miso.redis.context;

import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The durations of one command's calls, in microseconds. Only the event loop may use this. */
public final class Durations {
  private static final int SIGNIFICANT_DIGITS = 2;

  /** Null before the first call, because most commands are never used. */
  private @Nullable Histogram histogram;

  private long total;

  public void add(long micros) {
    histogram = histogram == null ? new Histogram(SIGNIFICANT_DIGITS) : histogram;
    histogram.recordValue(micros);
    total += micros;
  }

  public long count() {
    return histogram == null ? 0 : histogram.getTotalCount();
  }

  public long total() {
    return total;
  }

  public double mean() {
    return (double) total / Math.max(1, count());
  }

  /** Returns the duration that this percentage of the calls did not exceed. */
  public long percentile(double percent) {
    return histogram == null ? 0 : histogram.getValueAtPercentile(percent);
  }

  /** Returns the number of calls that took at most 1, 2, 4 and so on microseconds. Bounds that add no call are omitted. */
  public Map<Long, Long> cumulativeCounts() {
    Map<Long, Long> counts = new LinkedHashMap<>();
    long counted = 0;
    for (long bound = 1; histogram != null && counted < count(); bound *= 2) {
      long calls = histogram.getCountBetweenValues(0, bound);
      if (calls > counted) {
        counts.put(bound, calls);
        counted = calls;
      }
    }
    return counts;
  }

  void reset() {
    histogram = null;
    total = 0;
  }
}
