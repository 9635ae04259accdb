package io.miso.crdt;

import io.miso.crdt.page.PageFile;
import org.jspecify.annotations.Nullable;

/** The file that all versions of a {@link PagedTable} share, from the time when one of them is saved. Thread-safe. */
final class PageHome {
  volatile @Nullable PageFile file;

  /** See {@link PageFile#saves}. */
  int saves() {
    PageFile known = file;
    return known == null ? 0 : known.saves();
  }

  /** Takes the file of another table of the same collection, unless this has one. */
  void adoptFileOf(PageHome other) {
    PageFile theirs = other.file;
    if (theirs != null && file == null) {
      file = theirs;
    }
  }
}
