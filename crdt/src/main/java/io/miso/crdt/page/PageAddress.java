package io.miso.crdt.page;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * The place of a saved page. It refers to the page weakly, so its file learns from the garbage collector when no reader can need the page any more.
 */
final class PageAddress extends WeakReference<Page> {
  final PageFile file;
  final long id;

  /** The CRC-32C of the stored bytes. It also reveals an outdated page that a salvage has brought back. */
  final int checksum;

  /** See {@link PageLink#patchBytes}. */
  final int patchBytes;

  // The neighbours in the file's OpenPages, whose lock guards them.
  @Nullable
  PageAddress previous;

  @Nullable
  PageAddress next;

  /** 0 unless the page is in the cache, whose lock guards this field and the next. */
  int cachedBytes;

  /** The cache's count of admissions when it last admitted the page; 0 if it never has. */
  int admission;

  PageAddress(Page page, PageFile file, PageLink link, ReferenceQueue<Page> collected) {
    super(page, collected);
    this.file = file;
    this.id = link.id();
    this.checksum = link.checksum();
    this.patchBytes = link.patchBytes();
  }

  PageLink linkTo(Page page) {
    return PageLink.to(page, id, checksum, patchBytes);
  }
}
