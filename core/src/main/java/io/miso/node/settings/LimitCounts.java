package io.miso.node.settings;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/** How often each limit of one node refused something since the start. Thread-safe. */
public final class LimitCounts {
  private final Map<Limit, LongAdder> refusals = new ConcurrentSkipListMap<>();

  /**
   * Counts a refusal and names the setting for its message, so that none is told that is not counted: {@code (setting
   * miso.limits.value-bytes)}.
   */
  public String refusedBy(Limit limit) {
    refusals.computeIfAbsent(limit, first -> new LongAdder()).increment();
    return "(setting " + limit.documentedName() + ")";
  }

  /** Those that refused anything, in the order of {@link Limit}. */
  public void forEach(BiConsumer<Limit, Long> action) {
    refusals.forEach((limit, count) -> action.accept(limit, count.sum()));
  }
}
