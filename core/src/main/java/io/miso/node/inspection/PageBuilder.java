package io.miso.node.inspection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Builds a {@link Page} from a scan of names. It counts all matches, but keeps only the rows of the page. */
final class PageBuilder<T> {
  private final Predicate<String> isWanted;
  private final int from;
  private final int max;
  private final List<T> rows = new ArrayList<>();
  private int found;

  /** @param from the number of matches to skip */
  PageBuilder(Predicate<String> isWanted, int from, int max) {
    this.isWanted = isWanted;
    this.from = from;
    this.max = max;
  }

  /** Returns a test for the names that contain a text, ignoring case. */
  static Predicate<String> containing(String search) {
    String wanted = search.toLowerCase(Locale.ROOT);
    return name -> wanted.isEmpty() || name.toLowerCase(Locale.ROOT).contains(wanted);
  }

  /** @param rowsOfName called only if the name matches and is on the page */
  void add(String name, Supplier<List<T>> rowsOfName) {
    if (isWanted.test(name)) {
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
