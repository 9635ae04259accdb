package io.miso.crdt.page;

import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** The rows of a tree by rank. It remembers the last leaf that it has read. Thread-safe. */
final class RowList extends AbstractList<Row> implements RandomAccess {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Leaf(byte[] rows, int from, int until) {}

  private final Page root;
  private @Nullable Leaf last;

  RowList(Page root) {
    this.root = root;
  }

  @Override
  public int size() {
    return root.count;
  }

  @Override
  public Row get(int rank) {
    Leaf leaf = last;
    if (leaf == null || rank < leaf.from || rank >= leaf.until) {
      leaf = leafWith(Objects.checkIndex(rank, root.count));
      last = leaf;
    }
    return new Row(leaf.rows, rank - leaf.from);
  }

  private Leaf leafWith(int rank) {
    int before = 0;
    Page page = root;
    while (page.height > 0) {
      Branch branch = page.branch();
      int child = branch.childWithRank(rank - before);
      before += branch.rowsBefore(child);
      page = branch.children[child];
    }
    return new Leaf(page.rows(), before, before + page.count);
  }
}
