package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The local changes that were dropped from one peer's queue, and that a scan has yet to replace.  */
public final class Gaps {
  /** @param first the key of the first dropped change, which stands for all */
  private record Gap(CrdtKey first, long sinceMs, long records) {}

  private final Map<String, Gap> gaps = new LinkedHashMap<>();

  void add(CrdtKey first, long sinceMs, long records) {
    gaps.merge(
        first.object().function(),
        new Gap(first, sinceMs, records),
        (before, more) -> new Gap(
            before.first(),
            Math.min(before.sinceMs(), more.sinceMs()),
            before.records() + more.records()));
  }

  /**
   * Returns an upper bound on the number of CRDTs whose changes were dropped.
   *
   * @param sizes returns the number of a function's replicas
   */
  public long droppedCrdts(ToLongFunction<String> sizes) {
    return gaps.entrySet().stream()
        .mapToLong(each -> Math.min(each.getValue().records(), sizes.applyAsLong(each.getKey())))
        .sum();
  }

  /** Returns the functions with dropped changes. The test has to select whole functions. */
  public List<String> functionsWith(Predicate<CrdtKey> covers) {
    return gaps.values().stream()
        .map(Gap::first)
        .filter(covers)
        .map(key -> key.object().function())
        .toList();
  }

  public void close(Predicate<String> functions) {
    gaps.keySet().removeIf(functions);
  }

  /** Returns a new map with the time of each function's oldest dropped change. */
  Map<String, Long> oldestMsByFunction() {
    Map<String, Long> oldest = new HashMap<>();
    gaps.forEach((function, gap) -> oldest.put(function, gap.sinceMs()));
    return oldest;
  }
}
