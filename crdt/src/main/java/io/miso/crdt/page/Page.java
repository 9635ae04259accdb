package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link PageTree}, with the totals of its rows. Its value never changes, but its form does: a patch is merged into its leaf, and saved
 * content is evicted and loaded again. Thread-safe.
 */
final class Page {
  private static final int ARRAY_HEAP_BYTES = 16;

  /** A {@link Patched} with its array and its base. */
  private static final int PATCH_HEAP_BYTES = 96;

  static final Page EMPTY = leaf(Rows.NONE, 0);

  /** A leaf as its difference from another, which need not be in memory. A write then neither copies nor retains a whole leaf. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Patched(Page base, byte[] patch) {}

  /** 0 for a leaf. */
  final byte height;

  final int count;

  /** Decides when this page is split or merged. */
  final int length;

  /** The sum of the rows' hashes. */
  final long sum;

  /** The total length of the leaves. */
  final long leafBytes;

  /** Set by readers, and cleared by the cache. A lost update only evicts the page early. */
  boolean wasUsed;

  /** See {@link #unsavedBytes}. Threads that race store valid estimates. */
  private long unsavedBytes;

  /** The {@link Rows} of a leaf, a {@link Patched} leaf, or a {@link Branch}. It is null only if there is an address. */
  private volatile @Nullable Object content;

  private volatile @Nullable PageAddress address;

  /** Creates a page that still needs content or an address. */
  Page(int height, int count, int length, long sum, long leafBytes) {
    this.height = (byte) height;
    this.count = count;
    this.length = length;
    this.sum = sum;
    this.leafBytes = leafBytes;
  }

  private Page holding(Object unsaved, long heapBytes) {
    unsavedBytes = heapBytes;
    content = unsaved;
    return this;
  }

  static Page leaf(byte[] rows, long sum) {
    int length = Rows.length(rows);
    return new Page(0, Rows.size(rows), length, sum, length).holding(rows, heapBytes(rows));
  }

  static Page of(Branch branch) {
    long sum = 0;
    long leafBytes = 0;
    long unsaved = branch.heapBytes();
    for (Page child : branch.children) {
      sum += child.sum;
      leafBytes += child.leafBytes;
      unsaved += child.unsavedBytes();
    }
    return new Page(
            branch.children[0].height + 1,
            branch.rowsBefore(branch.children.length),
            branch.length(),
            sum,
            leafBytes)
        .holding(branch, unsaved);
  }

  /** Replaces one child in this page's branch. */
  Page withChild(Branch branch, int index, Page child) {
    Page old = branch.children[index];
    long unsaved =
        Math.max(branch.heapBytes(), unsavedBytes() - old.unsavedBytes()) + child.unsavedBytes();
    return new Page(
            height,
            count - old.count + child.count,
            length,
            sum - old.sum + child.sum,
            leafBytes - old.leafBytes + child.leafBytes)
        .holding(branch.with(index, child), unsaved);
  }

  /**
   * Changes one row of this leaf.
   *
   * @param value empty to remove the row
   * @param replaced null if the leaf lacks the key
   */
  Page withRow(
      byte[] key, byte[] value, @Nullable Row replaced, long sumChange, int maxPatchBytes) {
    int newCount = count + (value.length == 0 ? 0 : 1) - (replaced == null ? 0 : 1);
    int newLength = length
        + (value.length == 0 ? 0 : Rows.length(key.length, value.length))
        - (replaced == null ? 0 : Rows.length(key.length, replaced.value().remaining()));
    Page changed = new Page(0, newCount, newLength, sum + sumChange, newLength);
    Patched next = content instanceof Patched earlier
        ? new Patched(earlier.base, Rows.with(earlier.patch, key, value))
        : new Patched(this, Rows.of(key, value));
    // A base that is mostly removed rows must not stay in memory.
    if (next.patch.length > maxPatchBytes || next.base.length > 2L * newLength) {
      byte[] rows = changed.merge(next);
      return changed.holding(rows, heapBytes(rows));
    }
    return changed.holding(next, unsavedBytes(next));
  }

  private byte[] merge(Patched patched) {
    return Rows.patched(patched.base.rows(), patched.patch, count, length);
  }

  /** Returns the row with a key in this leaf, or null. */
  @Nullable
  Row find(byte[] key) {
    if (content instanceof Patched patched) {
      int found = Rows.search(patched.patch, key);
      if (found < 0) {
        return patched.base.find(key);
      }
      return Rows.isRemoval(patched.patch, found) ? null : new Row(patched.patch, found);
    }
    byte[] rows = rows();
    int found = Rows.search(rows, key);
    return found < 0 ? null : new Row(rows, found);
  }

  /** Returns the rows of this leaf. */
  byte[] rows() {
    Object present = content();
    if (!(present instanceof Patched patched)) {
      return (byte[]) present;
    }
    byte[] rows = merge(patched);
    // If the base can be evicted, keeping the result would let a scan fill the heap.
    if (patched.base.address == null) {
      keepUnlessSaved(rows);
    }
    return rows;
  }

  private synchronized void keepUnlessSaved(byte[] rows) {
    if (address == null) {
      content = rows;
    }
  }

  Branch branch() {
    return (Branch) content();
  }

  private Object content() {
    Object present = content;
    if (present == null) {
      PageAddress saved = requireNonNull(address);
      return saved.file.load(this, saved);
    }
    if (!wasUsed) {
      wasUsed = true;
    }
    return present;
  }

  /** Returns null if this page is only in the heap. */
  @Nullable
  PageAddress address() {
    return address;
  }

  synchronized void setAddress(PageAddress saved) {
    address = saved;
  }

  /** Sets or evicts the content of a saved page. */
  void setCached(@Nullable Object cached) {
    assert address != null : "an unsaved page is in the cache";
    content = cached;
  }

  /** Returns true if the pages are known to be equal without reading them. */
  @SuppressWarnings("ReferenceEquality") // versions of a tree share pages
  boolean isSame(Page other) {
    PageAddress mine = address;
    PageAddress theirs = other.address;
    return this == other
        || (mine != null && theirs != null && mine.id == theirs.id && mine.file == theirs.file);
  }

  /** Estimates the heap of the unsaved pages from this one down. It includes those that were saved later, until a {@link #recount}. */
  long unsavedBytes() {
    return address == null ? unsavedBytes : 0;
  }

  private static long unsavedBytes(Patched leaf) {
    return PATCH_HEAP_BYTES + leaf.patch.length + leaf.base.unsavedBytes();
  }

  /** Corrects and returns {@link #unsavedBytes}, in time proportional to the unsaved pages. */
  long recount() {
    Object present = address == null ? content : null;
    if (present instanceof Branch branch) {
      long bytes = branch.heapBytes();
      for (Page child : branch.children) {
        bytes += child.recount();
      }
      unsavedBytes = bytes;
    } else if (present instanceof Patched patched) {
      unsavedBytes = unsavedBytes(patched);
    }
    return unsavedBytes();
  }

  /** Estimates the heap of a branch or of rows. */
  static int heapBytes(Object content) {
    return content instanceof Branch branch
        ? branch.heapBytes()
        : ARRAY_HEAP_BYTES + ((byte[]) content).length;
  }
}
