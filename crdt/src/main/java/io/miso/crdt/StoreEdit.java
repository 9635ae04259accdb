package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Applies any number of changes to a store in steps, so that only few live dots are decoded at a time. Not thread-safe. */
final class StoreEdit<T extends LiveStore<T, W>, W extends Write<W>> {
  /** The heap for a step that only removes. The more dots it has, the more of them share a page. */
  private static final long REMOVAL_BYTES = Math.min(32 << 20, PageLimits.CACHE_BYTES / 4);

  private final List<Live<W>> removed = new ArrayList<>(1);
  private final List<Live<W>> added = new ArrayList<>(1);
  private final UnaryOperator<T> beforeGrowth;
  private T store;
  private long weight;

  StoreEdit(T store) {
    this(store, UnaryOperator.identity());
  }

  /** @param beforeGrowth returns the form in which the store takes additions */
  StoreEdit(T store, UnaryOperator<T> beforeGrowth) {
    this.store = store;
    this.beforeGrowth = beforeGrowth;
  }

  void remove(Live<W> live) {
    removed.add(live);
    count(live);
  }

  /** Adds a dot that is not live, or that the previous call has removed. */
  void add(Live<W> live) {
    // One step must not have a dot twice.
    if (removed.size() >= PageLimits.STEP_DOTS
        || (!removed.isEmpty() && removed.get(removed.size() - 1).dot().equals(live.dot()))) {
      apply();
    }
    added.add(live);
    count(live);
  }

  private void count(Live<W> live) {
    weight += live.weight();
    boolean isFull = added.isEmpty()
        ? DecodedSize.of(removed.size(), weight) > REMOVAL_BYTES
        : removed.size() + added.size() >= PageLimits.STEP_DOTS || weight > PageLimits.BATCH_BYTES;
    if (isFull) {
      apply();
    }
  }

  /** Returns the store with all changes so far, which is the same instance if there were none. */
  T apply() {
    if (weight > 0) {
      store = (added.isEmpty() ? store : beforeGrowth.apply(store)).with(removed, added);
      removed.clear();
      added.clear();
      weight = 0;
    }
    return store;
  }
}
