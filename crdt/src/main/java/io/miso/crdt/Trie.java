package io.miso.crdt;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, persistent map from unsigned 64-bit keys to entries that contain their key, sorted
 * by key. It is a path-compressed 32-way radix tree (Okasaki and Gill 1998, widened as in Bagwell
 * 2001), so an operation touches at most 13 nodes and shares the rest.
 *
 * <p>Each node caches the count and hash sum of its entries. The count and digest of a key range
 * therefore do not require visiting the entries.
 */
public final class Trie<E extends Trie.Entry> implements Iterable<E> {

  /** An entry of a trie. */
  public interface Entry {
    long key();

    /** Returns this entry's contribution to the trie's sum. */
    long sum();

    /** Returns this entry's contribution to the trie's count. */
    default int count() {
      return 1;
    }
  }

  /** Receives the parts into which {@link #cut} divides a trie. */
  interface Part {
    void accept(long first, long last, int count, long sum);
  }

  private static final Trie<?> EMPTY = new Trie<>(null);

  private final @Nullable Object root; // nothing, an entry, or a TrieNode

  private Trie(@Nullable Object root) {
    this.root = root;
  }

  /** Returns the empty trie. */
  @SuppressWarnings("unchecked") // it has no entries of any type
  public static <E extends Entry> Trie<E> empty() {
    return (Trie<E>) EMPTY;
  }

  /**
   * Builds a trie from entries with strictly ascending keys, faster than adding them one by one.
   */
  public static <E extends Entry> Trie<E> ofAscending(List<E> entries) {
    return entries.isEmpty()
        ? empty()
        : new Trie<>(TrieNode.ofAscending(entries, 0, entries.size()));
  }

  /** Like {@link #ofAscending(List)}, for a range of indexes that is not empty. */
  static <E extends Entry> Trie<E> ofAscending(List<E> entries, int from, int to) {
    return new Trie<>(TrieNode.ofAscending(entries, from, to));
  }

  /** Returns true if the trie has no entries. */
  public boolean isEmpty() {
    return root == null;
  }

  /** Returns the total count of all entries. */
  public int count() {
    return root == null ? 0 : TrieNode.count(root);
  }

  /** Returns the sum of all entries, wrapping on overflow. */
  long sum() {
    return root == null ? 0 : TrieNode.sum(root);
  }

  /** Returns the entry with the key, or null if there is none. */
  @SuppressWarnings("unchecked") // nothing but entries of this type was put in
  public @Nullable E get(long key) {
    return (E) TrieNode.get(root, key);
  }

  /** Returns a trie with the entry, replacing any entry with the same key. */
  public Trie<E> plus(E entry) {
    return new Trie<>(root == null ? entry : TrieNode.plus(root, entry));
  }

  /** Returns a trie without the key, which is this instance if the key is absent. */
  @SuppressWarnings("ReferenceEquality") // the very same part: nothing changed
  public Trie<E> minus(long key) {
    if (root == null) {
      return this;
    }
    Object rest = TrieNode.minus(root, key);
    return rest == root ? this : rest == null ? empty() : new Trie<>(rest);
  }

  /** Iterates in order over the entries in the inclusive key range. */
  public Iterator<E> iterator(long first, long last) {
    return root == null ? Collections.emptyIterator() : new TrieWalk<>(root, first, last);
  }

  /** Iterates over all entries in order. */
  @Override
  public Iterator<E> iterator() {
    return iterator(0, -1);
  }

  @Override
  public void forEach(Consumer<? super E> action) {
    if (root != null) {
      TrieNode.<E>forEachEntry(root, action);
    }
  }

  /** Returns the sum of the entries in the inclusive key range. */
  public long sum(long first, long last) {
    return root == null ? 0 : TrieNode.sum(root, first, last);
  }

  /** Returns the total count of the entries in the inclusive key range. */
  public int count(long first, long last) {
    return root == null ? 0 : TrieNode.count(root, first, last);
  }

  /**
   * Calls the action, in order, for each entry that is not in {@code before}. Skips shared
   * subtrees.
   */
  @SuppressWarnings("unchecked") // nothing but entries of this type was put in
  public void forEachNew(Trie<E> before, Consumer<E> action) {
    if (root != null) {
      TrieNode.forEachNew(root, before.root, entry -> action.accept((E) entry));
    }
  }

  /**
   * Splits the entries, in order, into parts with a count of at most {@code atMost}. An entry with
   * a higher count forms its own part.
   */
  void cut(int atMost, Part part) {
    if (root != null) {
      TrieNode.cut(root, atMost, part);
    }
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("[");
    for (E entry : this) {
      text.append(text.length() == 1 ? "" : ", ").append(entry);
    }
    return text.append(']').toString();
  }
}
