package io.miso.crdt.page;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap of saved pages. A hit takes no lock, because the content hangs on its {@link Page}. The cache refers to pages weakly, so it keeps no
 * old version alive. Thread-safe.
 *
 * <p>As in S3-FIFO (Yang et al. 2023), a leaf that is new to a full cache only passes through a small queue. Scans and random reads then displace no
 * hot page, and their leaves are garbage before the collector promotes them.
 */
public final class PageCache {
  /** The nodes of a process share its heap, and so its cache. */
  public static final PageCache SHARED = new PageCache(PageLimits.CACHE_BYTES);

  private static final long MAX_PASSING_BYTES = 512 * 1024;

  /** A leaf is hot if it returns before the cache has admitted this fraction of its pages. */
  private static final int HOT_WINDOW_PARTS = 8;

  private final Section resident;
  private final Section passing;
  private int admissions;

  public PageCache(long maxBytes) {
    passing = new Section(Math.min(MAX_PASSING_BYTES, maxBytes / 8), false);
    resident = new Section(maxBytes - passing.maxBytes, true);
  }

  /** Returns an upper bound of the heap in use. */
  public synchronized long bytes() {
    return resident.bytes + passing.bytes;
  }

  /** Counts the pages that were evicted after a long stay. They are garbage that only a full collection frees. */
  public synchronized long evictions() {
    return resident.evictions;
  }

  /** @param isPreferred true if the page may displace others before it has proved to be hot */
  synchronized void admit(Page page, PageAddress address, Object content, boolean isPreferred) {
    if (address.cachedBytes > 0) {
      return; // Another thread has loaded it too.
    }
    boolean isHot = address.admission != 0
        && Integer.compareUnsigned(
                admissions - address.admission, resident.pages.size() / HOT_WINDOW_PARTS)
            < 0;
    address.admission = ++admissions;
    address.cachedBytes = Page.heapBytes(content);
    page.wasUsed = false;
    page.setCached(content);
    (isPreferred || isHot || resident.makesRoom(address.cachedBytes) ? resident : passing)
        .add(address);
  }

  /** A queue of cached pages, the oldest first. */
  private static final class Section {
    private final Deque<PageAddress> pages = new ArrayDeque<>();
    private final long maxBytes;
    private final boolean keepsUsed;
    private long bytes;
    private long evictions;

    private Section(long maxBytes, boolean keepsUsed) {
      this.maxBytes = maxBytes;
      this.keepsUsed = keepsUsed;
    }

    /** Returns true if a page fits without an eviction. Each call examines one page, so those of old versions give up their room in time. */
    private boolean makesRoom(int neededBytes) {
      if (bytes + neededBytes > maxBytes && !pages.isEmpty()) {
        PageAddress oldest = pages.remove();
        if (oldest.refersTo(null)) {
          bytes -= oldest.cachedBytes;
        } else {
          pages.add(oldest);
        }
      }
      return bytes + neededBytes <= maxBytes;
    }

    private void add(PageAddress added) {
      pages.add(added);
      bytes += added.cachedBytes;
      for (int chances = keepsUsed ? pages.size() : 0; bytes > maxBytes; chances--) {
        PageAddress oldest = pages.remove();
        Page page = oldest.get();
        if (page != null && page.wasUsed && chances > 0) {
          page.wasUsed = false;
          pages.add(oldest);
        } else {
          evict(oldest, page);
        }
      }
    }

    private void evict(PageAddress address, @Nullable Page page) {
      bytes -= address.cachedBytes;
      address.cachedBytes = 0;
      evictions++;
      if (page != null) {
        page.setCached(null);
      }
    }
  }
}
