package io.miso.crdt;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves hash collisions in a trie that is keyed by hash. The first entry is in the trie itself.
 * The others are in a nested trie under another hash, and so on.
 *
 * <p>Values come from clients, which can easily construct values with the same {@link Value#hash}.
 * The other hashes use a random seed per process, so clients cannot choose values that collide in
 * them.
 */
final class Collisions {

  /** An entry that may share its hash with others. */
  interface Entry<E extends Entry<E>> extends Trie.Entry {

    /** Returns the lookup key: a value or a field. */
    Object name();

    /** Returns the other entries with this entry's hash, keyed by another hash. */
    Trie<E> others();

    /** Returns this entry with another key and other colliding entries. */
    E at(long key, Trie<E> others);
  }

  private Collisions() {}

  /** Returns the entry for a name, given the first entry with its hash. */
  @SuppressWarnings("ReferenceEquality") // the same instance needs no comparison
  static <E extends Entry<E>> @Nullable E find(@Nullable E first, Object name) {
    E at = first;
    for (int level = 1; at != null && at.name() != name && !at.name().equals(name); level++) {
      at = at.others().isEmpty() ? null : at.others().get(rehash(name, level));
    }
    return at;
  }

  /** Adds an entry, replacing any entry with the same name. */
  static <E extends Entry<E>> E plus(@Nullable E first, E added) {
    return plus(first, added, 1);
  }

  private static <E extends Entry<E>> E plus(@Nullable E first, E added, int level) {
    if (first == null) {
      return added;
    }
    if (first.name().equals(added.name())) {
      return added.at(first.key(), first.others());
    }
    long key = rehash(added.name(), level);
    E inner = plus(first.others().get(key), added.at(key, Trie.empty()), level + 1);
    return first.at(first.key(), first.others().plus(inner));
  }

  /** Removes the entry for a name. Returns null if it was the last one. */
  static <E extends Entry<E>> @Nullable E minus(@Nullable E first, Object name) {
    return minus(first, name, 1);
  }

  @SuppressWarnings("ReferenceEquality") // as above
  private static <E extends Entry<E>> @Nullable E minus(@Nullable E first, Object name, int level) {
    if (first == null || first.name() == name || first.name().equals(name)) {
      return first == null ? null : withoutFirst(first);
    }
    long key = rehash(name, level);
    E inner = first.others().get(key);
    return inner == null ? first : replaced(first, key, minus(inner, name, level + 1));
  }

  private static <E extends Entry<E>> @Nullable E withoutFirst(E first) {
    if (first.others().isEmpty()) {
      return null;
    }
    E next = first.others().iterator().next();
    E rest = withoutFirst(next);
    return replaced(next.at(first.key(), first.others()), next.key(), rest);
  }

  private static <E extends Entry<E>> E replaced(E first, long key, @Nullable E inner) {
    Trie<E> others = first.others();
    return first.at(first.key(), inner == null ? others.minus(key) : others.plus(inner));
  }

  /** Visits the first entry and all that collide with it. */
  static <E extends Entry<E>> void forEach(E first, Consumer<? super E> action) {
    action.accept(first);
    for (E other : first.others()) {
      forEach(other, action);
    }
  }

  /**
   * Visits the entries that are in only one of two tries, and both versions of those that differ.
   * The cost is roughly proportional to their number.
   */
  static <E extends Entry<E>> void forEachChanged(
      Trie<E> before, Trie<E> after, Consumer<? super E> action) {
    Consumer<E> each = first -> forEach(first, action);
    before.forEachNew(after, each);
    after.forEachNew(before, each);
  }

  private static long rehash(Object name, int level) {
    return name instanceof Field field
        ? Hash.of(field.type().number(), ValueHash.secret(field.key(), level))
        : ValueHash.secret((Value) name, level);
  }
}
