package io.miso.crdt.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** One side of a comparison of two trees: its unread pages in order, and the rest of its current leaf. */
final class TreeDiff {
  private final Deque<Page> unread = new ArrayDeque<>();
  private byte[] rows = Rows.NONE;
  private int index;

  private TreeDiff(Page root) {
    unread.push(root);
  }

  /** See {@link PageTree#diff}. */
  static void run(Page earlier, Page later, Consumer<Row> removed, Consumer<Row> added) {
    TreeDiff before = new TreeDiff(earlier);
    TreeDiff after = new TreeDiff(later);
    while (true) {
      before.skipShared(after);
      boolean hasBefore = before.findRow();
      boolean hasAfter = after.findRow();
      if (!hasBefore && !hasAfter) {
        return;
      }
      int order = !hasAfter
          ? -1
          : !hasBefore ? 1 : Rows.compareKeys(before.rows, before.index, after.rows, after.index);
      if (order == 0 && Rows.areEqual(before.rows, before.index, after.rows, after.index)) {
        before.index++;
        after.index++;
      } else if (order <= 0) {
        removed.accept(new Row(before.rows, before.index++));
      } else {
        added.accept(new Row(after.rows, after.index++));
      }
    }
  }

  private void skipShared(TreeDiff other) {
    while (isBeforePage() && other.isBeforePage()) {
      Page mine = unread.element();
      Page theirs = other.unread.element();
      if (mine.isSame(theirs)) {
        unread.pop();
        other.unread.pop();
      } else {
        (mine.height >= theirs.height ? this : other).openPage();
      }
    }
  }

  private boolean isBeforePage() {
    return index == Rows.size(rows) && !unread.isEmpty();
  }

  /** Returns false at the end of the tree. */
  private boolean findRow() {
    while (isBeforePage()) {
      openPage();
    }
    return index < Rows.size(rows);
  }

  private void openPage() {
    Page page = unread.pop();
    if (page.height == 0) {
      rows = page.rows();
      index = 0;
      return;
    }
    Page[] children = page.branch().children;
    for (int i = children.length - 1; i >= 0; i--) {
      unread.push(children[i]);
    }
  }
}
