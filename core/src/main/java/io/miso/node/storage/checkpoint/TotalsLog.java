package io.miso.node.storage.checkpoint;

import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores each function's {@link FunctionTotals} as a sum of records. A checkpoint appends one record
 * instead of rewriting thousands of ranges, and the records are merged when they have grown large.
 * Only the thread that writes uses the methods that are not static.
 */
public final class TotalsLog {
  /** About twice the size of totals in which every range is used. */
  private static final long MAX_BYTES = 96 * 1024;

  /** Charged per record, so that small records are merged too. */
  private static final long RECORD_BYTES = 256;

  /** The records of one function, which have consecutive sequence numbers. */
  private record Records(long first, long next, long bytes, int replicas) {
    private static final Records NONE = new Records(0, 0, 0, 0);

    private Records plus(int recordBytes, int moreReplicas) {
      return new Records(
          first, next + 1, bytes + RECORD_BYTES + recordBytes, replicas + moreReplicas);
    }
  }

  private final KeyValueStore store;
  private final Keys keys;
  private final Map<String, Records> functions = new HashMap<>();

  TotalsLog(KeyValueStore store, Keys keys) {
    this.store = store;
    this.keys = keys;
  }

  /** Reads the totals of all functions. */
  public static Map<String, FunctionTotals> read(KeyValueStore store, Keys keys)
      throws IOException {
    Map<String, FunctionTotals> all = new LinkedHashMap<>();
    store.scan(keys.all(Keys.Family.TOTALS), (key, value) -> {
      all.computeIfAbsent(Keys.functionOf(key), function -> new FunctionTotals())
          .add(value);
      return true;
    });
    return all;
  }

  /** Clears the cache, because the records were rewritten. */
  public void invalidate() {
    functions.clear();
  }

  /** Adds a change to a batch, and returns the action that must run once the batch is written. */
  Runnable append(String function, FunctionTotals change, Batch batch) throws IOException {
    Records before = records(function);
    byte[] encoded = change.encode();
    Records after = before.plus(encoded.length, change.replicas());
    if (after.replicas() > 0 && after.bytes() <= maxBytes(after.replicas())) {
      batch.put(keys.totals(function, before.next()), encoded);
      return () -> functions.put(function, after);
    }
    for (long sequence = before.first(); sequence < before.next(); sequence++) {
      batch.delete(keys.totals(function, sequence));
    }
    if (after.replicas() > 0) {
      FunctionTotals merged = new FunctionTotals();
      merged.add(encoded);
      store.scan(keys.all(Keys.Family.TOTALS, function), (key, value) -> {
        merged.add(value);
        return true;
      });
      batch.put(keys.totals(function, before.next()), merged.encode());
    }
    return () -> functions.remove(function);
  }

  /** A large function merges less often, because each merge rewrites all ranges. */
  private static long maxBytes(int replicas) {
    return Math.max(MAX_BYTES, Math.min(4 * MAX_BYTES, replicas));
  }

  private Records records(String function) throws IOException {
    Records known = functions.get(function);
    if (known != null) {
      return known;
    }
    Records[] found = {Records.NONE};
    store.scan(keys.all(Keys.Family.TOTALS, function), (key, value) -> {
      FunctionTotals summand = new FunctionTotals();
      summand.add(value);
      long sequence = Keys.sequenceOf(key);
      Records before = found[0].next() == 0 ? new Records(sequence, sequence, 0, 0) : found[0];
      found[0] = before.plus(value.length, summand.replicas());
      return true;
    });
    return found[0];
  }
}
