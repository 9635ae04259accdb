package io.miso.node.site;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Finds the values whose prefixes match a {@linkplain Prefixes#path path}, in a time that does not depend on the number of values. Immutable. */
public final class PrefixIndex<T> {
  /** For each prefix, the values of it and of all shorter prefixes that cover it. */
  private final Map<String, List<T>> matching = new HashMap<>();

  /** The lengths of the prefixes, longest first. */
  private final int[] lengths;

  public PrefixIndex(Collection<T> values, Function<T, Prefixes> prefixes) {
    Map<String, List<T>> own = new TreeMap<>();
    for (T value : values) {
      for (String prefix : prefixes.apply(value).list()) {
        own.computeIfAbsent(prefix, same -> new ArrayList<>()).add(value);
      }
    }
    lengths = own.keySet().stream()
        .map(String::length)
        .distinct()
        .sorted(Comparator.reverseOrder())
        .mapToInt(Integer::intValue)
        .toArray();
    // In sorted order, a prefix follows all those that it starts with.
    Map<List<T>, List<T>> instances = new HashMap<>();
    own.forEach((prefix, ofPrefix) -> {
      List<T> all = new ArrayList<>(matching(prefix));
      all.addAll(ofPrefix);
      matching.put(prefix, instances.computeIfAbsent(all, List::copyOf));
    });
  }

  /** Returns the matching values. Equal results are the same instance. */
  public List<T> matching(String id) {
    for (int length : lengths) {
      List<T> found = length <= id.length() ? matching.get(id.substring(0, length)) : null;
      if (found != null && Prefixes.covers(id.substring(0, length), id)) {
        return found;
      }
    }
    return List.of();
  }
}
