package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.List;

/** Applies any number of changes to a store in steps, so that only few live dots are decoded at a time. Not thread-safe. */
final class StoreEdit<T extends LiveStore<T, W>, W extends Write<W>> {
  private final List<Live<W>> removed = new ArrayList<>(1);
  private final List<Live<W>> added = new ArrayList<>(1);
  private T store;
  private long weight;

  StoreEdit(T store) {
    this.store = store;
  }

  void remove(Live<W> live) {
    removed.add(live);
    count(live);
  }

  void add(Live<W> live) {
    added.add(live);
    count(live);
  }

  private void count(Live<W> live) {
    weight += live.weight();
    if (removed.size() + added.size() >= PageLimits.STEP_DOTS || weight > PageLimits.BATCH_BYTES) {
      apply();
    }
  }

  /** Returns the store with all changes so far, which is the same instance if there were none. */
  T apply() {
    if (weight > 0) {
      store = store.with(removed, added);
      removed.clear();
      added.clear();
      weight = 0;
    }
    return store;
  }
}
