package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The saved pages of one collection, in all its versions. A page never changes, and no id is used twice while the file is open. The owner of the
 * medium may delete the pages that are not {@linkplain #reachable reachable}. Thread-safe.
 */
public final class PageFile {
  final PageMedium medium;

  /** Held from the choice of ids until their pages are open. */
  final Object writeLock = new Object();

  final AtomicLong nextNumber;
  final AtomicInteger saves = new AtomicInteger();
  private final PageCache cache;
  private final OpenPages open = new OpenPages();

  /** After a failed spill, the next one waits for this many unsaved bytes. */
  private volatile long spillBytes = PageLimits.SPILL_BYTES;

  /** Opens a file whose pages all have {@linkplain PageIds numbers} below {@code nextNumber}. */
  public PageFile(PageMedium medium, PageCache cache, long nextNumber) {
    this.medium = medium;
    this.cache = cache;
    this.nextNumber = new AtomicLong(nextNumber);
  }

  /** Writes the link to a tree that is saved in this file. */
  public void writeRoot(PageTree tree, ByteWriter out) {
    out.putByte(tree.size() == 0 ? 0 : 1);
    if (tree.size() > 0) {
      requireNonNull(linkTo(tree.root), "the tree is not saved").writeTo(out);
    }
  }

  /** Reverses {@link #writeRoot}. It reads no page. */
  public PageTree readRoot(PageTree.Shape shape, ByteReader in) {
    return in.readByte() == 0
        ? PageTree.empty(shape)
        : new PageTree(shape, open(PageLink.read(in)));
  }

  /** Returns null unless the page is saved in this file. */
  @Nullable
  PageLink linkTo(Page page) {
    PageAddress address = page.address();
    return address != null && equals(address.file) ? address.linkTo(page) : null;
  }

  private Page open(PageLink link) {
    Page page =
        new Page(link.height(), link.count(), link.length(), link.sum(), link.storedBytes());
    open.add(page, this, link);
    return page;
  }

  void saved(Page page, PageLink link, Object content) {
    // Appends do not return to the pages that they have filled.
    boolean isPreferred = link.hasChildren() && !PageIds.isLasting(link.id());
    cache.admit(page, open.add(page, this, link), content, isPreferred);
  }

  /** Reads the content of an evicted page. */
  Object load(Page page, PageAddress address) {
    try {
      byte[] stored = read(address.id, address.checksum);
      Object content = page.height == 0 && address.patchBytes == 0
          ? stored
          : openChildren(page, new ByteReader(stored));
      // A branch or a patch saves a read as a leaf does, for more readers or for less heap.
      cache.admit(page, address, content, !(content instanceof byte[]));
      return content;
    } catch (IOException e) {
      throw medium.unreadable(e);
    } finally {
      // Until the children are open, only this page keeps them from being deleted.
      Reference.reachabilityFence(page);
    }
  }

  private Object openChildren(Page parent, ByteReader in) {
    Page[] children = new Page[in.readCount()];
    Arrays.setAll(children, i -> open(PageLink.read(in)));
    return parent.height == 0
        ? PatchedLeaf.decode(children[0], in)
        : new Branch(in.readRest(), children);
  }

  byte[] read(long id, int checksum) throws IOException {
    byte[] stored = medium.read(id);
    if (stored == null || PageLink.checksum(stored) != checksum) {
      throw new LostPageException(
          "page " + id + (stored == null ? " is missing" : " has a wrong checksum"));
    }
    return stored;
  }

  /** Counts the completed saves. After each, other versions of the trees need a {@link PageTree#recount}. */
  public int saves() {
    return saves.get();
  }

  public boolean needsSpill(long unsavedBytes) {
    return unsavedBytes > spillBytes;
  }

  /**
   * Saves trees to free their heap. If that fails they stay in the heap, so that removals work on a full disk.
   *
   * @throws UncheckedIOException if the heap has no room for them either
   */
  public void spill(List<PageTree> trees) {
    try {
      new PageWriter(this, trees).finish();
      spillBytes = PageLimits.SPILL_BYTES;
      medium.spilled();
    } catch (IOException e) {
      long unsaved = trees.stream().mapToLong(PageTree::unsavedBytes).sum();
      if (unsaved > PageLimits.MAX_UNSAVED_BYTES) {
        throw new UncheckedIOException(
            "the change fits neither into the heap nor onto the disk: " + e.getMessage(), e);
      }
      spillBytes = unsaved + PageLimits.BATCH_BYTES;
      medium.spillFailed(e);
    }
  }

  /** Starts a search for the pages that any tree in this process can reach now. No other page can become reachable, except through {@link #readRoot}. */
  public ReachablePages reachable() {
    synchronized (writeLock) {
      ReachablePages search = new ReachablePages(this, nextNumber.get());
      open.forEach(search::add);
      return search;
    }
  }

  /** Frees the addresses of unreachable pages. Reads and writes do that too. */
  public void tidy() {
    open.forgetCollected();
  }

  /**
   * Reads all pages of a saved tree from the medium.
   *
   * @throws LostPageException if one is missing or damaged
   */
  public void verify(PageTree tree) throws IOException {
    if (tree.size() > 0) {
      verify(requireNonNull(linkTo(tree.root)));
    }
  }

  private void verify(PageLink link) throws IOException {
    for (PageLink child : readChildren(link)) {
      verify(child);
    }
  }

  /** Reads a page without opening or caching anything. */
  List<PageLink> readChildren(PageLink link) throws IOException {
    ByteReader in = new ByteReader(read(link.id(), link.checksum()));
    List<PageLink> children = new ArrayList<>();
    for (int left = link.hasChildren() ? in.readCount() : 0; left > 0; left--) {
      children.add(PageLink.read(in));
    }
    return children;
  }
}
