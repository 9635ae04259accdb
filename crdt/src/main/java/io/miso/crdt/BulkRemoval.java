package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The removal of many live dots from a {@link PagedTable}. It collects the rows of the keys that lose all their dots, and then passes once over each
 * tree. Not thread-safe.
 */
final class BulkRemoval<W extends Write<W>> {
  /** Fewer dots rarely share a page. */
  static final int MIN_DOTS = Math.max(2, PageLimits.STEP_DOTS / 16);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Keyed<W extends Write<W>>(byte[] sortKey, Live<W> live) {}

  final LiveTotals totals;

  /** The dots that are not removed, because their keys keep others. */
  final List<Live<W>> skipped = new ArrayList<>(0);

  private final PagedTable<W> table;
  private final TableTrees<W> trees;
  private final List<Live<W>> dots = new ArrayList<>();
  private final List<byte[]> keys = new ArrayList<>();
  private final List<byte[]> secondaryKeys = new ArrayList<>();
  private final List<byte[]> hashKeys = new ArrayList<>();
  private int visibleKeys;

  BulkRemoval(PagedTable<W> table, List<Live<W>> removed) {
    this.table = table;
    this.trees = table.trees;
    this.totals = LiveTotals.of(table);
    this.visibleKeys = trees.visibleKeys();
    List<Keyed<W>> sorted = new ArrayList<>(removed.size());
    removed.forEach(live -> sorted.add(new Keyed<>(SortKeys.of(live.write().term()), live)));
    sorted.sort((one, other) -> {
      int order = Arrays.compareUnsigned(one.sortKey, other.sortKey);
      return order != 0 ? order : Live.BY_DOT.compare(one.live, other.live);
    });
    for (int from = 0, until = 0; from < sorted.size(); from = until) {
      byte[] sortKey = sorted.get(from).sortKey;
      List<Live<W>> lives = new ArrayList<>(1);
      for (; until < sorted.size() && Arrays.equals(sorted.get(until).sortKey, sortKey); until++) {
        lives.add(sorted.get(until).live);
      }
      collect(sortKey, lives);
    }
  }

  private void collect(byte[] sortKey, List<Live<W>> lives) {
    if (keepsOtherDots(sortKey, lives.size())) {
      skipped.addAll(lives);
      return;
    }
    dots.addAll(lives);
    totals.countAll(lives, -1).countKey(lives.get(0).write().term(), true, false);
    keys.add(trees.keys().stored(sortKey));
    for (byte[] key : table.layout.secondaryKeys(lives)) {
      secondaryKeys.add(trees.secondary().stored(key));
    }
    if (table.layout.isVisible(lives, table.timeMs)) {
      visibleKeys--;
      if (table.layout.isScanned()) {
        hashKeys.add(TableTrees.hashKey(trees.dots(), sortKey, lives.get(0)));
      }
    }
  }

  private boolean keepsOtherDots(byte[] sortKey, int removedDots) {
    boolean hasOneDotPerKey = trees.keys().tree().size() == table.size();
    return !hasOneDotPerKey
        && trees
                .dots()
                .dots(requireNonNull(trees.keys().candidate(sortKey)).value())
                .size()
            > removedDots;
  }

  /** Returns the trees without the dots, except for the {@link #skipped} ones. */
  TableTrees<W> apply() {
    dots.sort(Live.BY_DOT);
    hashKeys.sort(Arrays::compareUnsigned);
    return new TableTrees<>(
        table.layout,
        trees.dots().minusAll(dots),
        trees.keys().removeAll(keys),
        trees.secondary().removeAll(secondaryKeys),
        trees.hashes().removeAll(hashKeys),
        visibleKeys);
  }
}
