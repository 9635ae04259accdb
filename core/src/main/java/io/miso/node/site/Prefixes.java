package io.miso.node.site;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * A set of object ids, given by their prefixes.
 *
 * @param list sorted, and without a prefix that another one covers
 */
public record Prefixes(List<String> list) {
  /** The maximum number of prefixes in a setting, a certificate or a handshake. */
  public static final int MAX_COUNT = 256;

  public static final int MAX_LENGTH = 256;

  public static final Prefixes ALL = of("");
  public static final Prefixes NONE = new Prefixes(List.of());

  public Prefixes {
    List<String> minimal = new ArrayList<>();
    for (String prefix : new TreeSet<>(list)) {
      if (minimal.isEmpty() || !prefix.startsWith(minimal.get(minimal.size() - 1))) {
        minimal.add(prefix);
      }
    }
    list = List.copyOf(minimal);
  }

  public static Prefixes of(String prefix) {
    return new Prefixes(List.of(prefix));
  }

  /**
   * Validates prefixes from outside.
   *
   * @throws IllegalArgumentException if there are too many, or one is too long
   */
  public static Prefixes checked(Collection<String> prefixes) {
    if (prefixes.size() > MAX_COUNT) {
      throw new IllegalArgumentException(
          "at most " + MAX_COUNT + " prefixes are allowed, not " + prefixes.size());
    }
    if (prefixes.stream().anyMatch(prefix -> prefix.length() > MAX_LENGTH)) {
      throw new IllegalArgumentException("a prefix may have at most " + MAX_LENGTH + " characters");
    }
    return new Prefixes(List.copyOf(prefixes));
  }

  public boolean matches(String id) {
    int index = Collections.binarySearch(list, id);
    // No prefix covers another, so only the one just before the id can match.
    return index >= 0 || (index < -1 && id.startsWith(list.get(-index - 2)));
  }

  public boolean isAll() {
    return matches("");
  }

  public Prefixes union(Prefixes other) {
    List<String> both = new ArrayList<>(list);
    both.addAll(other.list);
    return new Prefixes(both);
  }

  public Prefixes intersection(Prefixes other) {
    List<String> common = new ArrayList<>();
    list.stream().filter(other::matches).forEach(common::add);
    other.list.stream().filter(this::matches).forEach(common::add);
    return new Prefixes(common);
  }
}
