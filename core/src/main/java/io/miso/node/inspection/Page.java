package io.miso.node.inspection;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * One page of search results.
 *
 * @param found the total number of matches
 */
public record Page<T>(List<T> rows, int found) {

  /**
   * Returns a page of the items whose names contain a text, ignoring case.
   *
   * @param from the number of matches to skip
   */
  public static <T> Page<T> of(
      List<T> all, Function<T, String> name, String search, int from, int most) {
    String wanted = search.toLowerCase(Locale.ROOT);
    List<T> found = wanted.isEmpty()
        ? all
        : all.stream()
            .filter(each -> name.apply(each).toLowerCase(Locale.ROOT).contains(wanted))
            .toList();
    int begin = Math.min(from, found.size());
    int end = Math.min(begin + most, found.size());
    return new Page<>(List.copyOf(found.subList(begin, end)), found.size());
  }
}
