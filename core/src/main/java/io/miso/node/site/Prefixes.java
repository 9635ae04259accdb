package io.miso.node.site;

import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A set of object ids, given by their prefixes; see {@link #covers}.
 *
 * @param list sorted, and without a prefix that another one covers
 */
public record Prefixes(List<String> list) {
  /** The maximum number of prefixes in a setting, a certificate or a handshake. */
  public static final int MAX_COUNT = 256;

  public static final int MAX_LENGTH = 256;

  private static final String DB1 = "db1";

  /** The other Redis databases whose ids start with that of database 1. */
  private static final List<String> DB10_AND_UP = IntStream.range(10, ObjectKey.DATABASES)
      .mapToObj(index -> ObjectKey.database("", index).objectId())
      .toList();

  public static final Prefixes ALL = of("");
  public static final Prefixes NONE = new Prefixes(List.of());

  public Prefixes {
    List<String> minimal = new ArrayList<>();
    for (String prefix : new TreeSet<>(list)) {
      if (!matches(minimal, prefix)) {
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

  /**
   * Returns true if an id, or a longer prefix, starts with a prefix. As an exception, {@code db1} covers nothing that starts with the id of another Redis database,
   * because users cannot end those ids with a separator. Invariant: of two prefixes that cover the same id, one covers the other.
   */
  public static boolean covers(String prefix, String id) {
    return id.startsWith(prefix)
        && !(prefix.equals(DB1)
            && id.length() > DB1.length()
            && DB10_AND_UP.stream().anyMatch(id::startsWith));
  }

  public boolean matches(String id) {
    return matches(list, id);
  }

  private static boolean matches(List<String> minimal, String id) {
    int index = Collections.binarySearch(minimal, id);
    // No prefix covers another, so a match is just before the id, unless db10 to db15 come between.
    return index >= 0
        || (index < -1 && covers(minimal.get(-index - 2), id))
        || (covers(DB1, id) && minimal.contains(DB1));
  }

  /** Returns the ids that release 0.3 means by these prefixes: it lacks the exception in {@link #covers}. */
  public Prefixes literal() {
    return list.contains(DB1) ? union(new Prefixes(DB10_AND_UP)) : this;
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
