package io.miso.node.storage.pages;

import io.miso.crdt.page.LostPageException;
import io.miso.crdt.page.PageIds;
import io.miso.crdt.page.ReachablePages;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One garbage collection of a collection's pages: it marks the reachable ones, and deletes the gaps between them.  */
final class Sweep {
  /** A narrower gap is deleted page by page, because many range deletions slow down reads. */
  private static final long MIN_RANGE_DELETION = 64;

  /** If a sweep deletes this much more than it keeps, someone has removed data and waits for the space. */
  private static final long LARGE_GAIN_BYTES = 32 << 20;

  private static final int BATCH_BYTES = 256 * 1024;

  private final StoredPages pages;
  private final KeyValueStore store;
  private final PageUsage atStart;
  private final ReachablePages reachable;
  private long nextId;

  Sweep(StoredPages pages, KeyValueStore store) throws IOException {
    this.pages = pages;
    this.store = store;
    this.atStart = pages.usage();
    this.reachable = pages.reachable();
  }

  void run() throws IOException {
    try {
      reachable.complete();
    } catch (LostPageException lost) {
      pages.reportIfNeeded(lost);
      throw lost;
    }
    if (atStart.liveBytes() > 0
        && atStart.storedBytes() - reachable.storedBytes() < atStart.garbageBytes() / 4) {
      return; // Old versions still hold most of the garbage.
    }
    for (long firstId : PageIds.RANGES) {
      deleteGaps(firstId, reachable.endId(firstId));
    }
    pages.swept(atStart, reachable.storedBytes());
    if (atStart.storedBytes() - 2 * reachable.storedBytes() > LARGE_GAIN_BYTES) {
      store.reclaimSoon();
    }
  }

  private void deleteGaps(long firstId, long endId) throws IOException {
    nextId = firstId;
    while (nextId < endId) {
      Batch deletions = new Batch();
      while (nextId < endId && deletions.bytes() < BATCH_BYTES) {
        long kept = reachable.nextReachable(nextId);
        if (kept > nextId) {
          deleteUntil(kept, deletions);
        }
        nextId = kept + 1;
      }
      if (!deletions.isEmpty()) {
        store.write(deletions);
      }
    }
  }

  /** Stages the deletion of a gap. Earlier sweeps have emptied most gaps, so it looks first. */
  private void deleteUntil(long untilId, Batch deletions) throws IOException {
    KeyRange gap = KeyRange.of(pages.pageKeys.of(nextId), pages.pageKeys.of(untilId));
    boolean isWide = untilId - nextId >= MIN_RANGE_DELETION;
    List<byte[]> found = new ArrayList<>();
    store.scan(gap, (key, value) -> found.add(key) && !isWide);
    if (isWide && !found.isEmpty()) {
      deletions.deleteRange(gap);
    } else {
      found.forEach(deletions::delete);
    }
  }
}
