package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names of a large trie in order, for readers of a range. They are sorted when somebody asks, and from then on brought up to date by what changed, so
 * that a range costs little more than what is in it. A state hands this on to those that come of it.
 *
 * <p>To find what changed it keeps the trie that it was asked of last, with what was removed since. It forgets both where many changes come and nobody asks.
 *
 * @param <N> the names: values or fields
 */
final class Ordering<E extends Collisions.Entry<E>, N extends Comparable<? super N>> {

  /** So many are sorted each time. */
  private static final int FEW = 1_000;

  /** Each keeps the nodes on one path through the trie, some 500 bytes. */
  private static final int MOST_CHANGES = 10_000;

  private record Known<E extends Trie.Entry>(Trie<E> trie, SortedBlocks names) {}

  private volatile @Nullable Known<E> known;

  /** Since somebody asked. Threads may miss each other's: it need not be exact. */
  private int changes;

  private Ordering() {}

  /** That of a trie of so many names, which came of another one by a change; null where they are few. */
  static <E extends Collisions.Entry<E>, N extends Comparable<? super N>> @Nullable
      Ordering<E, N> after(@Nullable Ordering<E, N> before, int count) {
    if (count <= FEW) {
      return null;
    }
    if (before == null) {
      return new Ordering<>();
    }
    if (before.known != null && ++before.changes > MOST_CHANGES) {
      before.known = null;
    }
    return before;
  }

  /** The names of a trie in order, unmodifiable. */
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

  /** The names of entries that differ, and whether each is in the second trie. */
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
