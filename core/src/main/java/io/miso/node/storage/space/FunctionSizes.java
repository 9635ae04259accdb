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

/**
 * Measures the disk space of functions. The store's estimate is cheap, but includes overwritten and deleted data until a compaction. Near its quota, a function's
 * entries are therefore also counted. One thread measures, and any thread reads the results.
 */
public final class FunctionSizes {
  /** Counting starts at this share of a quota, so that it has usually ended when the quota is reached. */
  private static final double COUNTED_SHARE = 0.75;

  /** Returns by how much pending work changes a function's size: checkpoints of the journal, and sweeps of pages. */
  public interface Growth {
    long of(String function) throws IOException;
  }

  private final KeyValueStore store;
  private final Keys keys;
  private final Growth pendingGrowth;
  private final Map<String, LiveBytes> counted = new HashMap<>();
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();

  public FunctionSizes(KeyValueStore store, Keys keys, Growth pendingGrowth) {
    this.store = store;
    this.keys = keys;
    this.pendingGrowth = pendingGrowth;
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
    long growth = pendingGrowth.of(function);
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
