package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted index of a large trie's names, for range reads. It is built on the first read and then
 * updated incrementally, so a range costs little more than its size. A state passes the index on to
 * its successors.
 *
 * <p>To find the changes, the index retains the trie of the last read, including entries removed
 * since. It discards both the trie and the names after many changes without a read.
 *
 * @param <N> the type of the names: values or fields
 */
final class Ordering<E extends Collisions.Entry<E>, N extends Comparable<? super N>> {

  /** Up to this many names are sorted on every read. */
  private static final int FEW = 16;

  /** Each change retains the nodes on one path through the trie, about 500 bytes. */
  private static final int MAX_CHANGES = 10_000;

  private record Known<E extends Trie.Entry>(Trie<E> trie, SortedBlocks names) {}

  private volatile @Nullable Known<E> known;

  /** The changes since the last read. Threads may lose updates; the count need not be exact. */
  private int changes;

  private Ordering() {}

  /** Returns the index for a changed trie with this many names, or null if there are few. */
  static <E extends Collisions.Entry<E>, N extends Comparable<? super N>> @Nullable
      Ordering<E, N> after(@Nullable Ordering<E, N> before, int count) {
    if (count <= FEW) {
      return null;
    }
    if (before == null) {
      return new Ordering<>();
    }
    if (before.known != null) {
      before.changes++;
      if (before.changes > Math.min(count, MAX_CHANGES)) {
        before.known = null;
      }
    }
    return before;
  }

  /** Returns the names of a trie as a sorted, unmodifiable list. */
  @SuppressWarnings("unchecked") // entries of one kind have names of one class
  static <E extends Collisions.Entry<E>, N extends Comparable<? super N>> List<N> names(
      @Nullable Ordering<E, N> ordering, Trie<E> trie) {
    return (List<N>) (List<?>) (ordering == null ? sorted(trie) : ordering.names(trie));
  }

  @SuppressWarnings("ReferenceEquality") // the very same trie: nothing changed
  private SortedBlocks names(Trie<E> trie) {
    changes = 0;
    Known<E> before = known;
    if (before != null && before.trie() == trie) {
      return before.names();
    }
    SortedBlocks names =
        before == null ? sorted(trie) : before.names().with(difference(before.trie(), trie));
    known = new Known<>(trie, names);
    return names;
  }

  private static <E extends Collisions.Entry<E>> SortedBlocks sorted(Trie<E> trie) {
    List<Object> all = new ArrayList<>(trie.count());
    for (E first : trie) {
      Collisions.forEach(first, entry -> all.add(entry.name()));
    }
    Object[] names = all.toArray();
    Arrays.sort(names);
    return SortedBlocks.of(names);
  }

  /** Returns the names of the entries that differ, each with whether it is in the second trie. */
  private static <E extends Collisions.Entry<E>> SortedMap<Object, Boolean> difference(
      Trie<E> before, Trie<E> after) {
    SortedMap<Object, Boolean> names = new TreeMap<>();
    before.forEachNew(
        after, first -> Collisions.forEach(first, gone -> names.put(gone.name(), false)));
    after.forEachNew(
        before, first -> Collisions.forEach(first, here -> names.put(here.name(), true)));
    return names;
  }
}
