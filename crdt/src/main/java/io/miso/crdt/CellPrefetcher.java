package io.miso.crdt;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads the cells that a batch of operations will use into the CPU's cache. An operation follows about twenty references, one after the other.
 * Following them for the whole batch, one level at a time, makes the waits for memory overlap. It changes no state. Not thread-safe.
 */
public final class CellPrefetcher {

  private static final int GROUP = 32;

  /** Receives the loaded values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private long sink;

  private final @Nullable Cells[] stores;
  private final long[] keys;
  private final int[] positions;

  /** The object that each operation has reached. */
  private final @Nullable Object[] reached;

  private final @Nullable Value[] values;
  private final String[] texts;
  private int size;

  /** Creates a prefetcher for batches of up to this many operations. */
  public CellPrefetcher(int capacity) {
    this.stores = new Cells[capacity];
    this.keys = new long[capacity];
    this.positions = new int[capacity];
    this.reached = new Object[capacity];
    this.values = new Value[2 * capacity];
    this.texts = new String[2 * capacity];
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
    findRoots();
    descend();
    for (int i = 0; i < size; i++) {
      reached[i] = reached[i] instanceof Slot slot
          ? slot.first()
          : reached[i] instanceof Dots<?> dots ? dots.only() : reached[i];
    }
    loadCells();
    descend();
    Arrays.fill(stores, 0, size, null);
    Arrays.fill(reached, 0, size, null);
    size = 0;
  }

  /** Calls an action for each cell, shortly after prefetching the cell's contents. */
  static void forEach(List<Live<Cell>> cells, Consumer<Live<Cell>> action) {
    CellPrefetcher prefetcher = new CellPrefetcher(GROUP);
    for (int from = 0; from < cells.size(); from += GROUP) {
      prefetcher.size = Math.min(GROUP, cells.size() - from);
      for (int i = 0; i < prefetcher.size; i++) {
        prefetcher.reached[i] = cells.get(from + i);
      }
      prefetcher.loadCells();
      for (int i = 0; i < prefetcher.size; i++) {
        action.accept(cells.get(from + i));
      }
    }
  }

  /** Starts at the key's cell in a write buffer, or else at the root of the key index. */
  private void findRoots() {
    for (int i = 0; i < size; i++) {
      positions[i] = stores[i] instanceof BufferedCells buffered ? buffered.guess(keys[i]) : -1;
    }
    for (int i = 0; i < size; i++) {
      Cells store = stores[i];
      if (store instanceof BufferedCells buffered) {
        reached[i] = buffered.prefetchRoot(positions[i]);
        // A buffered write does not touch the trie of dots.
        stores[i] = null;
      } else if (store != null) {
        reached[i] = keys[i] == 0 ? store.dots() : store.indexRoot();
      }
    }
  }

  /** Loads the contents of the live cells that were reached, and continues at the roots of their dots' tries. */
  private void loadCells() {
    for (int i = 0; i < size; i++) {
      sink += reached[i] instanceof Live<?> live ? live.timeMs() : 0;
    }
    for (int i = 0; i < size; i++) {
      if (reached[i] instanceof Live<?> live && live.write() instanceof Cell cell) {
        keys[i] = live.dot().sequence();
        values[2 * i] = cell.key();
        values[2 * i + 1] = cell.value();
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
    for (int i = 0; i < 2 * size; i++) {
      texts[i] = values[i] instanceof Value.Text text ? text.value() : "";
    }
    for (int i = 0; i < 2 * size; i++) {
      sink += texts[i].length();
    }
    Arrays.fill(values, 0, 2 * size, null);
    Arrays.fill(texts, 0, 2 * size, "");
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
