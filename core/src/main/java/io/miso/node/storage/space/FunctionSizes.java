package io.miso.node.storage.space;

import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * Measures the disk space of functions. The store's estimate is cheap, but includes overwritten and deleted data until a compaction. Near its quota, a function's
 * entries are therefore also counted. One thread measures, and any thread reads the results.
 */
public final class FunctionSizes {
  /** Counting starts at this share of a quota, so that it has usually ended when the quota is reached. */
  private static final double COUNTED_SHARE = 0.75;

  private final KeyValueStore store;
  private final Keys keys;
  private final ToLongFunction<String> journalGrowth;
  private final Map<String, LiveBytes> counted = new HashMap<>();
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();

  /** @param journalGrowth returns by how much the journal enlarges a function's checkpoints */
  public FunctionSizes(KeyValueStore store, Keys keys, ToLongFunction<String> journalGrowth) {
    this.store = store;
    this.keys = keys;
    this.journalGrowth = journalGrowth;
  }

  /** Returns the result of the latest measurement, or 0. */
  public long bytesOf(String function) {
    return bytes.getOrDefault(function, 0L);
  }

  void retain(Set<String> functions) {
    bytes.keySet().retainAll(functions);
    counted.keySet().retainAll(functions);
  }

  void measure(String function, long quotaBytes) throws IOException {
    List<KeyRange> ranges = keys.ofFunction(function);
    long growth = journalGrowth.applyAsLong(function);
    long estimate = Math.max(0, store.estimateBytes(ranges) + growth);
    if (estimate < COUNTED_SHARE * quotaBytes) {
      counted.remove(function);
      bytes.put(function, estimate);
    } else {
      bytes.put(
          function,
          counted
              .computeIfAbsent(function, same -> new LiveBytes(store, ranges))
              .correct(estimate, growth, quotaBytes));
    }
  }
}
