package io.miso.crdt;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The visible entries of a trie in the order of their hashes. That order does not depend on the other entries, so it supports a cursor without
 * state.
 *
 * @param isVisible holds for exactly the entries that the trie counts
 */
record HashOrder<E extends Collisions.Entry<E>>(Trie<E> trie, Predicate<E> isVisible) {

  /** Returns about {@code count} entries from a cursor on. Entries with the same hash are on the same page. */
  <T> ScanPage<T> scan(long cursor, int count, Function<E, T> element) {
    List<T> found = new ArrayList<>();
    for (Iterator<E> rest = trie.iterator(cursor, -1); rest.hasNext(); ) {
      E first = rest.next();
      if (found.size() >= Math.max(1, count)) {
        return new ScanPage<>(found, first.key());
      }
      visible(first).forEach(entry -> found.add(element.apply(entry)));
    }
    return new ScanPage<>(found, 0);
  }

  /** Returns the entry at a position, by a binary search over the hashes. */
  E get(int index) {
    Objects.checkIndex(index, trie.count());
    long hash = 0;
    int before = 0;
    for (int bit = Long.SIZE - 1; bit >= 0; bit--) {
      long last = hash | ((1L << bit) - 1);
      int lower = trie.count(hash, last);
      if (before + lower <= index) {
        before += lower;
        hash |= 1L << bit;
      } else if (lower == 1) {
        return onlyVisible(hash, last);
      }
    }
    return visible(Objects.requireNonNull(trie.get(hash))).get(index - before);
  }

  private E onlyVisible(long first, long last) {
    Iterator<E> entries = trie.iterator(first, last);
    List<E> found = List.of();
    while (found.isEmpty()) {
      found = visible(entries.next());
    }
    return found.get(0);
  }

  private List<E> visible(E first) {
    List<E> found = new ArrayList<>(1);
    Collisions.forEach(first, found::add);
    found.removeIf(isVisible.negate());
    return found;
  }
}
