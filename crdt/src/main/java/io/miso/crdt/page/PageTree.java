package io.miso.crdt.page;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map of byte strings, as a copy-on-write B+ tree. Keys compare as unsigned bytes, and values are not empty. Each page has the
 * count and the hash sum of its rows, so lookups, changes, ranks and range sums all take O(log n) time. Thread-safe.
 *
 * <p>If the tree was saved, any method may read its {@link PageFile}.
 */
public final class PageTree {
  /**
   * The properties that all versions of a tree share.
   *
   * @param hash returns a row's part of {@link #sum()}
   * @param growsAtItsEnd false for an index, whose pages are all replaced as it grows
   */
  public record Shape(int pageBytes, ToLongFunction<Row> hash, boolean growsAtItsEnd) {
    /** For a tree that needs no sums. */
    public static final Shape INDEX = new Shape(PageLimits.PAGE_BYTES, row -> 0, false);

    /** For the rows and filters of a {@link Level}. Merges read and write all its pages, and the cost of each access depends little on its size. */
    static final Shape LEVEL = new Shape(4 * PageLimits.PAGE_BYTES, row -> 0, false);

    /** For a tree that grows at its end. */
    public Shape(int pageBytes, ToLongFunction<Row> hash) {
      this(pageBytes, hash, true);
    }

    long sum(byte[] rows, int from, int until) {
      long sum = 0;
      for (int i = from; i < until; i++) {
        sum += hash.applyAsLong(new Row(rows, i));
      }
      return sum;
    }
  }

  private final Shape shape;
  final Page root;

  PageTree(Shape shape, Page root) {
    this.shape = shape;
    this.root = root;
  }

  public static PageTree empty(Shape shape) {
    return new PageTree(shape, Page.EMPTY);
  }

  public int size() {
    return root.count;
  }

  /** Returns the row with a key, or null. */
  public @Nullable Row get(byte[] key) {
    return leafWith(key).find(key);
  }

  private Page leafWith(byte[] key) {
    Page page = root;
    while (page.height > 0) {
      Branch branch = page.branch();
      page = branch.children[branch.childWithKey(key)];
    }
    return page;
  }

  Neighbours neighbours(byte[] key) {
    return neighbours(root, key);
  }

  /** Returns the neighbours among the rows below a page. */
  private static Neighbours neighbours(Page page, byte[] key) {
    if (page.height == 0) {
      Neighbours found = page.neighbours(key);
      return found.isComplete() ? found : Neighbours.around(new RowList(page), page.rank(key));
    }
    Branch branch = page.branch();
    int child = branch.childWithKey(key);
    Neighbours found = neighbours(branch.children[child], key);
    if (found.below() == null && child > 0) {
      Page before = branch.children[child - 1];
      return new Neighbours(new RowList(before).get(before.count - 1), found.above());
    }
    if (found.above() == null && child + 1 < branch.children.length) {
      return new Neighbours(found.below(), new RowList(branch.children[child + 1]).get(0));
    }
    return found;
  }

  boolean growsAtItsEnd() {
    return shape.growsAtItsEnd;
  }

  /** Returns the number of rows below a key. */
  public int rank(byte[] key) {
    int before = 0;
    Page page = root;
    while (page.height > 0) {
      Branch branch = page.branch();
      int child = branch.childWithKey(key);
      before += branch.rowsBefore(child);
      page = branch.children[child];
    }
    return before + page.rank(key);
  }

  /** Returns a view of the rows in order. Reading a neighbour of the last row takes constant time. */
  public List<Row> rows() {
    return new RowList(root);
  }

  /** Adds a row with a key that the tree lacks. This usually reads no leaf. */
  public PageTree insert(byte[] key, byte[] value, long hash) {
    assert value.length > 0 : "a row needs a value";
    return apply(new RowChange(shape, key, value, true, hash));
  }

  /** Adds ascending rows of another tree, whose keys are given too and are new. Their hashes must be 0. */
  PageTree insertAll(List<Row> rows, List<byte[]> keys) {
    return new PageTree(shape, new RowsInsertion(shape, rows, keys).applyToRoot(root));
  }

  /** Replaces the value of an existing row, whose hash must stay the same. */
  public PageTree replace(byte[] key, byte[] value) {
    assert value.length > 0 : "a row needs a value";
    return apply(new RowChange(shape, key, value, false, 0));
  }

  /** Removes an existing row. */
  public PageTree remove(byte[] key, long hash) {
    return apply(new RowChange(shape, key, Rows.NO_VALUE, false, -hash));
  }

  /**
   * Removes existing rows.
   *
   * @param keys distinct, and in ascending order
   * @param hashes returns the hash of a row by the index of its key
   */
  public PageTree removeAll(List<byte[]> keys, IntToLongFunction hashes) {
    return new PageTree(shape, new RowsRemoval(shape, keys, hashes).applyToRoot(root));
  }

  private PageTree apply(RowChange change) {
    return new PageTree(shape, change.applyToRoot(root));
  }

  /** Returns the sum of all rows' hashes, which wraps on overflow. */
  public long sum() {
    return root.sum;
  }

  /** Returns the sum of the hashes from one rank up to, but not including, another. */
  public long sum(int from, int until) {
    return sum(root, from, until);
  }

  private long sum(Page page, int from, int until) {
    if (until <= 0 || from >= page.count) {
      return 0;
    }
    if (from <= 0 && until >= page.count) {
      return page.sum;
    }
    if (page.height == 0) {
      return shape.sum(page.rows(), Math.max(0, from), Math.min(page.count, until));
    }
    Branch branch = page.branch();
    long sum = 0;
    for (int i = 0; i < branch.children.length; i++) {
      sum += sum(branch.children[i], from - branch.rowsBefore(i), until - branch.rowsBefore(i));
    }
    return sum;
  }

  /** Visits, in order, the rows that only one of two trees has. It skips the pages that they share. */
  public void diff(PageTree earlier, Consumer<Row> removed, Consumer<Row> added) {
    TreeDiff.run(earlier.root, root, removed, added);
  }

  /** Returns about the space that the tree needs in a file. */
  public long storedBytes() {
    return root.storedBytes;
  }

  /** Estimates the heap of the unsaved pages in constant time. After another version was saved, it is too high until a {@link #recount}. */
  public long unsavedBytes() {
    return root.unsavedBytes();
  }

  public void recount() {
    root.recount();
  }
}
