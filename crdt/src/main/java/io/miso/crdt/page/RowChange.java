package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;

/**
 * The insertion, replacement or removal of one row. It copies the path to the row's leaf, and splits or merges the pages on it.
 *
 * @param value empty for a removal
 * @param isNew true if the tree lacks the key
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RowChange(PageTree.Shape shape, byte[] key, byte[] value, boolean isNew, long sumChange) {
  /** A patch is merged into its leaf at this fraction of a page. */
  private static final int PATCHES_PER_PAGE = 12;

  /** A page below this fraction of the limit is merged with a neighbour, if both fit into one. */
  private static final int SPARSE_PER_PAGE = 3;

  /** Keeps a tree shallow even if its separators are huge. */
  private static final int MIN_CHILDREN = 2;

  Page applyToRoot(Page root) {
    return asRoot(root, applyTo(root));
  }

  /** Gives a changed root the height that it needs. */
  Page asRoot(Page root, Page result) {
    Page changed = result;
    while (changed.height > 0 && changed.branch().children.length == 1) {
      changed = changed.branch().children[0];
    }
    return isOverfull(changed) ? Page.of(split(root, changed)) : changed;
  }

  /** The result may be empty or overfull. */
  Page applyTo(Page page) {
    if (page.height == 0) {
      Row replaced =
          isNew ? null : requireNonNull(page.find(key), "a tree lacks the row that is changed");
      return page.withRow(key, value, replaced, sumChange, shape.pageBytes() / PATCHES_PER_PAGE);
    }
    Branch branch = page.branch();
    int index = branch.childWithKey(key);
    return withChild(page, index, applyTo(branch.children[index]));
  }

  /** Replaces a child, and removes, splits or merges it if necessary. */
  Page withChild(Page page, int index, Page child) {
    Branch branch = page.branch();
    if (child.count == 0) {
      return branch.children.length == 1 ? Page.EMPTY : Page.of(branch.without(index));
    }
    if (isOverfull(child)) {
      return Page.of(branch.splice(index, index + 1, split(branch.children[index], child)));
    }
    Page changed = page.withChild(branch, index, child);
    return child.length < Math.min(branch.children[index].length, limit(child) / SPARSE_PER_PAGE)
        ? mergeIfPossible(changed, index)
        : changed;
  }

  private int limit(Page page) {
    return page.height == 0 ? shape.pageBytes() : Math.max(shape.pageBytes(), Branch.MIN_LIMIT);
  }

  private boolean isOverfull(Page page) {
    return page.length > limit(page)
        && (page.height == 0 ? page.count > 1 : page.branch().children.length >= 2 * MIN_CHILDREN);
  }

  /** Returns the two parts of a page. After an append, the first part stays full. */
  private Branch split(Page before, Page page) {
    if (page.height == 0) {
      return isNew && before.height == 0 && before.rank(key) == before.count
          ? append(before)
          : halve(page);
    }
    Branch branch = page.branch();
    int size = branch.children.length;
    int at = branch.childWithKey(key) == size - 1 ? size - MIN_CHILDREN : size / 2;
    return new Branch(
        branch.separatorBefore(at), Page.of(branch.slice(0, at)), Page.of(branch.slice(at, size)));
  }

  private Branch append(Page full) {
    return new Branch(
        separator(new RowList(full).get(full.count - 1), key),
        full,
        Page.leaf(Rows.of(key, value), sumChange));
  }

  private Branch halve(Page leaf) {
    byte[] rows = leaf.rows();
    int at = Rows.middle(rows);
    long sumAbove = shape.sum(rows, at, leaf.count);
    return new Branch(
        separator(new Row(rows, at - 1), Rows.key(rows, at).readRest()),
        Page.leaf(Rows.slice(rows, 0, at), leaf.sum - sumAbove),
        Page.leaf(Rows.slice(rows, at, leaf.count), sumAbove));
  }

  private static byte[] separator(Row below, byte[] above) {
    return Rows.of(
        Arrays.copyOf(above, Arrays.mismatch(below.key().readRest(), above) + 1), Rows.NO_VALUE);
  }

  private Page mergeIfPossible(Page parent, int sparseChild) {
    Branch branch = parent.branch();
    for (int i = Math.max(1, sparseChild);
        i <= sparseChild + 1 && i < branch.children.length;
        i++) {
      Page left = branch.children[i - 1];
      Page right = branch.children[i];
      if (left.length + right.length <= limit(left)) {
        Page both = left.height == 0
            ? Page.leaf(Rows.concat(left.rows(), right.rows()), left.sum + right.sum)
            : Page.of(left.branch().concat(branch.separatorBefore(i), right.branch()));
        return Page.of(branch.splice(i - 1, i + 1, new Branch(Rows.NONE, both)));
      }
    }
    return parent;
  }
}
