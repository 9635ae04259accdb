package io.miso.crdt.page;

import java.lang.ref.ReferenceQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The saved pages of one file that the garbage collector has not found unreachable. Thread-safe. */
final class OpenPages {
  private final ReferenceQueue<Page> collected = new ReferenceQueue<>();
  private @Nullable PageAddress first;

  /** Gives a page its address. */
  synchronized PageAddress add(Page page, PageFile file, PageLink link) {
    forgetCollected();
    PageAddress address = new PageAddress(page, file, link, collected);
    address.next = first;
    if (first != null) {
      first.previous = address;
    }
    first = address;
    page.setAddress(address);
    return address;
  }

  synchronized void forgetCollected() {
    while (collected.poll() instanceof PageAddress address) {
      if (address.previous == null) {
        first = address.next;
      } else {
        address.previous.next = address.next;
      }
      if (address.next != null) {
        address.next.previous = address.previous;
      }
      address.previous = null;
      address.next = null;
    }
  }

  /** Visits all pages. No page is added meanwhile, so a reader that descends is found at the parent or at the child. */
  synchronized void forEach(Consumer<PageLink> action) {
    for (PageAddress address = first; address != null; address = address.next) {
      Page page = address.get();
      if (page != null) {
        action.accept(address.linkTo(page));
      }
    }
  }
}
