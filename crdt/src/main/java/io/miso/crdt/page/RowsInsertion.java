package io.miso.crdt.page;

import java.util.List;

/** The insertion of many rows into a tree without sums. It copies each leaf once for up to half a page of rows. Not thread-safe. */
final class RowsInsertion {
  private final PageTree.Shape shape;
  private final List<Row> rows;
  private final List<byte[]> keys;
  private int inserted;

  /** Takes the parameters of {@link PageTree#insertAll}. */
  RowsInsertion(PageTree.Shape shape, List<Row> rows, List<byte[]> keys) {
    this.shape = shape;
    this.rows = rows;
    this.keys = keys;
  }

  Page applyToRoot(Page root) {
    Page changed = root;
    while (inserted < rows.size()) {
      // As it is not marked as new, this change splits overfull pages in the middle.
      RowChange path = new RowChange(shape, keys.get(inserted), Rows.NO_VALUE, false, 0);
      changed = path.asRoot(changed, insertIntoOneLeaf(changed, path, rows.size()));
    }
    return changed;
  }

  /** The rows from the next one up to, but not including, {@code until} belong to the page. */
  private Page insertIntoOneLeaf(Page page, RowChange path, int until) {
    if (page.height == 0) {
      return merge(page, until);
    }
    Branch branch = page.branch();
    int child = branch.childWithKey(path.key());
    int end = branch.endOfChild(child, keys, inserted, until);
    return path.withChild(page, child, insertIntoOneLeaf(branch.children[child], path, end));
  }

  private Page merge(Page leaf, int until) {
    int from = inserted;
    int length = 0;
    do {
      length += rows.get(inserted++).length();
    } while (inserted < until && length + rows.get(inserted).length() <= shape.pageBytes() / 2);
    byte[] patch = Rows.of(rows.subList(from, inserted), length);
    return Page.leaf(
        Rows.patched(leaf.rows(), patch, leaf.count + inserted - from, leaf.length + length), 0);
  }
}
