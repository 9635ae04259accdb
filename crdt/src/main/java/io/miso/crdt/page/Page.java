package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link PageTree}, with the totals of its rows. Its value never changes, but its form does: a patch is merged into its leaf, and saved
 * content is evicted and loaded again. Thread-safe.
 */
final class Page {
  private static final int ARRAY_HEAP_BYTES = 16;

  static final Page EMPTY = leaf(Rows.NONE, 0);

  /** 0 for a leaf. */
  final byte height;

  final int count;

  /** Decides when this page is split or merged. */
  final int length;

  /** The sum of the rows' hashes. */
  final long sum;

  /** The total length of this page and its descendants. */
  final long storedBytes;

  /** Set by readers, and cleared by the cache. A lost update only evicts the page early. */
  boolean wasUsed;

  /** See {@link #unsavedBytes}. Threads that race store valid estimates. */
  private long unsavedBytes;

  /** The {@link Rows} of a leaf, a {@link PatchedLeaf}, or a {@link Branch}. It is null only if there is an address. */
  private volatile @Nullable Object content;

  private volatile @Nullable PageAddress address;

  /** Creates a page that still needs content or an address. */
  Page(int height, int count, int length, long sum, long storedBytes) {
    this.height = (byte) height;
    this.count = count;
    this.length = length;
    this.sum = sum;
    this.storedBytes = storedBytes;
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
    long storedBytes = branch.length();
    long unsaved = branch.heapBytes();
    for (Page child : branch.children) {
      sum += child.sum;
      storedBytes += child.storedBytes;
      unsaved += child.unsavedBytes();
    }
    return new Page(
            branch.children[0].height + 1,
            branch.rowsBefore(branch.children.length),
            branch.length(),
            sum,
            storedBytes)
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
            storedBytes - old.storedBytes + child.storedBytes)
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
    PatchedLeaf earlier = patched();
    PatchedLeaf next = earlier != null
        ? earlier.with(key, value, replaced == null)
        : PatchedLeaf.of(this, key, value, replaced == null);
    // A base that is mostly removed rows must not stay in memory.
    if (next.patch().length > maxPatchBytes
        || next.isFull()
        || next.base().length > 2L * newLength) {
      byte[] rows = changed.merge(next);
      return changed.holding(rows, heapBytes(rows));
    }
    return changed.holding(next, next.unsavedBytes());
  }

  /** Returns null unless this is a patched leaf. It reads no other kind of page. */
  @Nullable
  PatchedLeaf patched() {
    Object present = content;
    if (present == null && requireNonNull(address).patchBytes > 0) {
      present = content();
    }
    return present instanceof PatchedLeaf patched ? patched : null;
  }

  private byte[] merge(PatchedLeaf patched) {
    return Rows.patched(patched.base().rows(), patched.patch(), count, length);
  }

  /** Returns the row with a key in this leaf, or null. */
  @Nullable
  Row find(byte[] key) {
    Object present = content();
    if (present instanceof PatchedLeaf patched) {
      return patched.find(key);
    }
    byte[] rows = (byte[]) present;
    int found = Rows.search(rows, key);
    return found < 0 ? null : new Row(rows, found);
  }

  /** Returns the number of this leaf's rows below a key. */
  int rank(byte[] key) {
    Object present = content();
    return present instanceof PatchedLeaf patched
        ? patched.rank(key)
        : Rows.rank((byte[]) present, key);
  }

  /** Returns a key's neighbours in this leaf. It may leave out one that is beyond a removed row. */
  Neighbours neighbours(byte[] key) {
    Object present = content();
    return present instanceof PatchedLeaf patched
        ? patched.base().neighbours(key).patched(Neighbours.in(patched.patch(), key))
        : Neighbours.in((byte[]) present, key);
  }

  /** Returns the rows of this leaf. It does not keep a merged patch, because a scan would then fill the heap. */
  byte[] rows() {
    Object present = content();
    return present instanceof PatchedLeaf patched ? merge(patched) : (byte[]) present;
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

  void setAddress(PageAddress saved) {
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

  /** Corrects and returns {@link #unsavedBytes}, in time proportional to the unsaved pages. */
  long recount() {
    Object present = address == null ? content : null;
    if (present instanceof Branch branch) {
      long bytes = branch.heapBytes();
      for (Page child : branch.children) {
        bytes += child.recount();
      }
      unsavedBytes = bytes;
    } else if (present instanceof PatchedLeaf patched) {
      unsavedBytes = patched.unsavedBytes();
    }
    return unsavedBytes();
  }

  /** Estimates the heap of any kind of content. */
  static int heapBytes(Object content) {
    if (content instanceof byte[] rows) {
      return ARRAY_HEAP_BYTES + rows.length;
    }
    return content instanceof Branch branch
        ? branch.heapBytes()
        : ((PatchedLeaf) content).heapBytes();
  }
}
