package io.miso.node.inspection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Builds a {@link Page} from a scan of names. It counts all matches, but keeps only the rows of the page. */
final class PageBuilder<T> {
  private final String wanted;
  private final int from;
  private final int max;
  private final List<T> rows = new ArrayList<>();
  private int found;

  /** @param from the number of matches to skip */
  PageBuilder(String search, int from, int max) {
    this.wanted = search.toLowerCase(Locale.ROOT);
    this.from = from;
    this.max = max;
  }

  /** @param rowsOfName called only if the name matches and is on the page */
  void add(String name, Supplier<List<T>> rowsOfName) {
    if (wanted.isEmpty() || name.toLowerCase(Locale.ROOT).contains(wanted)) {
      if (found >= from && found - from < max) {
        rows.addAll(rowsOfName.get());
      }
      found++;
    }
  }

  Page<T> build() {
    return new Page<>(List.copyOf(rows), found);
  }
}
