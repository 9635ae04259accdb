package io.miso.crdt.page;

import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** The rows of a tree by rank. It remembers the last leaf that it has read. Thread-safe. */
final class RowList extends AbstractList<Row> implements RandomAccess {
  /** Merging a patch costs as much as finding about this many rows without that. */
  private static final int READS_BEFORE_MERGE = 3;

  /** Threads that race only repeat work. */
  private static final class Leaf {
    private final Page page;
    private final int from;
    private volatile byte @Nullable [] rows;
    private int reads;

    private Leaf(Page page, int from) {
      this.page = page;
      this.from = from;
    }

    private Row row(int index) {
      byte[] known = rows;
      if (known == null) {
        PatchedLeaf patched = reads++ < READS_BEFORE_MERGE ? page.patched() : null;
        if (patched != null) {
          return patched.row(index);
        }
        known = page.rows();
        rows = known;
      }
      return new Row(known, index);
    }
  }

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
    if (leaf == null || rank < leaf.from || rank >= leaf.from + leaf.page.count) {
      leaf = leafWith(Objects.checkIndex(rank, root.count));
      last = leaf;
    }
    return leaf.row(rank - leaf.from);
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
    return new Leaf(page, before);
  }
}
