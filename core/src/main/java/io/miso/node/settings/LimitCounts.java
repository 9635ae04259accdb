package io.miso.node.settings;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/** The state that all limits of a node share: the refusals by each since the start, and the clients' memory. Thread-safe. */
public final class LimitCounts {
  private final Map<Limit, LongAdder> refusals = new ConcurrentSkipListMap<>();
  private final ClientMemory clientMemory = new ClientMemory();

  public ClientMemory clientMemory() {
    return clientMemory;
  }

  /**
   * Counts a refusal and returns the setting for its message, such as
   * {@code (setting miso.limits.value-bytes)}. One method does both, so that every reported refusal
   * is counted.
   */
  public String refusedBy(Limit limit) {
    count(limit);
    return mention(limit);
  }

  /** Counts a refusal. */
  public void count(Limit limit) {
    refusals.computeIfAbsent(limit, first -> new LongAdder()).increment();
  }

  /** Returns the words with which a refusal names its limit. */
  public static String mention(Limit limit) {
    return "(setting " + limit.documentedName() + ")";
  }

  /** Visits the limits that have refusals, in the order of {@link Limit}. */
  public void forEach(BiConsumer<Limit, Long> action) {
    refusals.forEach((limit, count) -> action.accept(limit, count.sum()));
  }
}
