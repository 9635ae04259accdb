package io.miso.crdt;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Loads the cells that a batch of operations will use into the CPU's cache. An operation follows about twenty references, one after the other.
 * Following them for the whole batch, one level at a time, makes the waits for memory overlap. It changes no state. Not thread-safe.
 */
public final class CellPrefetcher {

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  private final @Nullable Cells[] stores;
  private final long[] keys;

  /** The object that each operation has reached. */
  private final @Nullable Object[] reached;

  private final @Nullable Value[] values;
  private final String[] texts;
  private int size;

  /** Creates a prefetcher for batches of up to this many operations. */
  public CellPrefetcher(int capacity) {
    this.stores = new Cells[capacity];
    this.keys = new long[capacity];
    this.reached = new Object[capacity];
    this.values = new Value[capacity];
    this.texts = new String[capacity];
  }

  /**
   * Adds an operation to the batch, unless the state has no cells.
   *
   * @param key the field or member that it uses; null if that is unknown
   */
  public void add(Crdt<?> state, @Nullable Value key) {
    if (state instanceof CellCrdt<?> cells) {
      stores[size] = cells.store();
      keys[size++] = key == null ? 0 : key.hash();
    }
  }

  /** Prefetches for the operations that were added since the last call. */
  public void prefetch() {
    for (int i = 0; i < size; i++) {
      Cells store = stores[i];
      reached[i] = store == null ? null : keys[i] == 0 ? store.dots() : store.indexRoot();
    }
    descend();
    for (int i = 0; i < size; i++) {
      values[i] = reached[i] instanceof Slot slot ? slot.name() : null;
    }
    loadValues();
    for (int i = 0; i < size; i++) {
      reached[i] = reached[i] instanceof Slot slot
          ? slot.first()
          : reached[i] instanceof Dots<?> dots ? dots.only() : null;
    }
    loadCells();
    descend();
    Arrays.fill(stores, 0, size, null);
    Arrays.fill(reached, 0, size, null);
    size = 0;
  }

  /** Loads the contents of the live cells that were reached, and continues at the roots of their dots' tries. */
  private void loadCells() {
    for (int i = 0; i < size; i++) {
      sink += reached[i] instanceof Live<?> live ? live.timeMs() : 0;
    }
    for (int i = 0; i < size; i++) {
      if (reached[i] instanceof Live<?> live && live.write() instanceof Cell cell) {
        keys[i] = live.dot().sequence();
        values[i] = cell.value();
      }
    }
    loadValues();
    for (int i = 0; i < size; i++) {
      Cells store = stores[i];
      if (reached[i] instanceof Live<?> live && store != null) {
        reached[i] = store.dots().rootOf(live.dot().replica());
      }
    }
  }

  /** Loads the {@link #values}, and clears them. */
  private void loadValues() {
    for (int i = 0; i < size; i++) {
      texts[i] = values[i] instanceof Value.Text text ? text.value() : "";
    }
    for (int i = 0; i < size; i++) {
      sink += texts[i].length();
    }
    Arrays.fill(values, 0, size, null);
    Arrays.fill(texts, 0, size, "");
  }

  /** Follows each key from its trie node down to an entry. */
  private void descend() {
    for (boolean any = true; any; ) {
      any = false;
      for (int i = 0; i < size; i++) {
        if (reached[i] instanceof TrieNode node) {
          reached[i] = node.child(keys[i]);
          any = true;
        }
      }
    }
  }
}
