package io.miso.bench.everyday;

import io.miso.bench.everyday.Workload.Action;
import io.miso.bench.everyday.Workload.Keys;
import io.miso.bench.report.Report;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** Plans the turns of one workload on one store, and knows which value each key must have afterwards. */
final class Ledger {
  /** A window ends this long before its first keys can expire, so that no counter restarts within the window. */
  private static final Duration WINDOW_MARGIN = Duration.ofSeconds(10);

  private final Workload workload;
  private final int keys;
  private final int keysPerObject;
  private final LongSupplier nanoTime;
  private final Random seeds = new Random(1);

  /** The keys to check: all that were written or, if keys expire during a run, those of the last turn. */
  private final BitSet written = new BitSet();

  /** By key: the sum of a counter, or 1 for an assigned register. */
  private long[] expected = new long[0];

  private int window;
  private long windowStart;

  /** No key in {@link #written} was last written before this time. */
  private long oldestWrite;

  Ledger(Workload workload, int keys, int keysPerObject, LongSupplier nanoTime) {
    this.workload = workload;
    this.keys = workload.keys == Keys.ONE ? 1 : keys;
    this.keysPerObject = workload.keys == Keys.OBJECT_PER_KEY ? 1 : keysPerObject;
    this.nanoTime = nanoTime;
    this.windowStart = nanoTime.getAsLong();
    this.oldestWrite = windowStart;
  }

  /** Returns a turn that starts now. */
  Turn plan(Duration length) {
    if (workload.keys == Keys.WINDOWED) {
      written.clear();
      oldestWrite = nanoTime.getAsLong();
      if (since(windowStart).plus(length).plus(WINDOW_MARGIN).compareTo(workload.ttl) > 0) {
        window++;
        windowStart = oldestWrite;
        Arrays.fill(expected, 0);
      }
    }
    return new Turn(
        workload,
        workload + "-" + window,
        keys,
        keysPerObject,
        seeds.ints(workload.callers.count(), 1, Turn.MODULUS).boxed().toList(),
        length);
  }

  /** Records that each caller has completed this many operations of the turn. */
  void record(Turn turn, List<Long> operationsPerCaller) {
    for (int caller = 0; caller < operationsPerCaller.size(); caller++) {
      Turn.Operations operations = turn.operations(caller);
      for (long left = operationsPerCaller.get(caller); left > 0; left--) {
        int key = operations.nextKey();
        if (!operations.isRead()) {
          recordWrite(key);
        }
      }
    }
  }

  private void recordWrite(int key) {
    if (key >= expected.length) {
      expected = Arrays.copyOf(expected, 2 * key + 1);
    }
    expected[key] = workload.action == Action.ADD ? expected[key] + 1 : 1;
    written.set(key);
  }

  int[] keysToCheck() {
    return written.stream().toArray();
  }

  /**
   * Compares the values that a store returned with the expected ones. A key may be absent only if its TTL can have passed.
   *
   * @throws IllegalStateException if a value is wrong
   */
  void check(String store, int[] checkedKeys, long[] values) {
    boolean mayHaveExpired =
        !workload.ttl.isZero() && since(oldestWrite).compareTo(workload.ttl) >= 0;
    for (int i = 0; i < checkedKeys.length; i++) {
      int key = checkedKeys[i];
      if (values[i] != 0 || !mayHaveExpired) {
        Report.require("key " + key + " of " + workload + " on " + store, values[i], expected[key]);
      }
    }
  }

  private Duration since(long start) {
    return Duration.ofNanos(nanoTime.getAsLong() - start);
  }
}
