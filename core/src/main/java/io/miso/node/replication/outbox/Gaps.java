package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The local changes that were dropped from one peer's queue, and that a scan has yet to replace.  */
public final class Gaps {
  /** @param oldest the first dropped change and its time, which stand for all */
  private record Gap(Map.Entry<CrdtKey, Long> oldest, long records) {}

  private final Map<String, Gap> gaps = new LinkedHashMap<>();

  void add(CrdtKey first, long sinceMs, long records) {
    gaps.merge(
        first.object().function(),
        new Gap(Map.entry(first, sinceMs), records),
        (before, more) -> new Gap(before.oldest(), before.records() + more.records()));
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
    return oldestChanges()
        .map(Map.Entry::getKey)
        .filter(covers)
        .map(key -> key.object().function())
        .toList();
  }

  public void close(Predicate<String> functions) {
    gaps.keySet().removeIf(functions);
  }

  /** Returns one dropped change per function, and its time. */
  Stream<Map.Entry<CrdtKey, Long>> oldestChanges() {
    return gaps.values().stream().map(Gap::oldest);
  }
}
