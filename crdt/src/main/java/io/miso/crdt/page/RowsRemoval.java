package io.miso.crdt.page;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;

/** The removal of many rows in one pass over a tree. It changes each leaf once, and drops a page that loses all its rows without reading it. */
final class RowsRemoval {
  /** A leaf that loses more rows is copied. A patch would be full. */
  private static final int MAX_PATCHED_ROWS = 8;

  private final PageTree.Shape shape;
  private final List<byte[]> keys;
  private final IntToLongFunction hashes;

  /** Takes the parameters of {@link PageTree#removeAll}. */
  RowsRemoval(PageTree.Shape shape, List<byte[]> keys, IntToLongFunction hashes) {
    this.shape = shape;
    this.keys = keys;
    this.hashes = hashes;
  }

  Page applyToRoot(Page root) {
    return keys.isEmpty() ? root : change(0, 0).asRoot(root, applyTo(root, 0, keys.size()));
  }

  /** Removes the keys from one index up to, but not including, another. */
  private Page applyTo(Page page, int from, int until) {
    if (until - from == page.count) {
      return Page.EMPTY;
    }
    if (page.height == 0) {
      return until - from <= MAX_PATCHED_ROWS ? patch(page, from, until) : copy(page, from, until);
    }
    Page changed = page;
    for (int first = from, end; first < until; first = end) {
      Branch branch = changed.branch();
      int child = branch.childWithKey(keys.get(first));
      end = branch.endOfChild(child, keys, first, until);
      changed =
          change(first, 0).withChild(changed, child, applyTo(branch.children[child], first, end));
    }
    return changed;
  }

  private Page patch(Page leaf, int from, int until) {
    Page changed = leaf;
    for (int i = from; i < until; i++) {
      changed = change(i, hashes.applyAsLong(i)).applyTo(changed);
    }
    return changed;
  }

  private Page copy(Page leaf, int from, int until) {
    byte[] rows = leaf.rows();
    BitSet removed = new BitSet(leaf.count);
    long sum = leaf.sum;
    for (int i = from, found = -1; i < until; i++) {
      found = Rows.searchFrom(rows, found + 1, keys.get(i));
      if (found < 0) {
        throw new IllegalStateException("a tree lacks a row that is removed");
      }
      removed.set(found);
      sum -= hashes.applyAsLong(i);
    }
    return Page.leaf(Rows.without(rows, removed), sum);
  }

  private RowChange change(int index, long hash) {
    return new RowChange(shape, keys.get(index), Rows.NO_VALUE, false, -hash);
  }
}
