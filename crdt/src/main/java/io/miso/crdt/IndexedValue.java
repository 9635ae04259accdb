package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the value index of {@link Writes}: a value and the live dots that wrote it.
 *
 * @param key the hash of the value
 */
record IndexedValue(long key, Value value, DotSet dots, Trie<IndexedValue> others)
    implements Collisions.Entry<IndexedValue> {

  /** @param key the hash of the value, which may be long */
  static IndexedValue of(long key, Value value, DotSet dots) {
    return new IndexedValue(key, value, dots, Trie.empty());
  }

  @Override
  public Value name() {
    return value;
  }

  @Override
  public IndexedValue at(long place, Trie<IndexedValue> beside) {
    return new IndexedValue(place, value, dots, beside);
  }

  @Override
  public long sum() {
    return 0;
  }

  @Override
  public int count() {
    return 1 + others.count();
  }

  static Collection<Dot> dots(@Nullable IndexedValue first, Value value) {
    IndexedValue term = Collisions.find(first, value);
    return term == null ? List.of() : DotSet.dots(term.dots);
  }

  /** Merges entries that have the same hash and are sorted by dot into one entry per value. */
  static IndexedValue merged(List<IndexedValue> sameHash) {
    List<IndexedValue> ordered = new ArrayList<>(sameHash);
    ordered.sort(Comparator.comparing(IndexedValue::value)); // stable
    IndexedValue first = null;
    for (int from = 0, to = 0; from < ordered.size(); from = to) {
      Value value = ordered.get(from).value;
      List<Dot> dots = new ArrayList<>();
      while (to < ordered.size() && ordered.get(to).value.equals(value)) {
        dots.addAll(DotSet.dots(ordered.get(to++).dots));
      }
      first = Collisions.plus(first, of(sameHash.get(0).key, value, DotSet.ofAscending(dots)));
    }
    return Objects.requireNonNull(first);
  }

  static IndexedValue with(@Nullable IndexedValue first, long key, Value value, Dot dot) {
    IndexedValue term = Collisions.find(first, value);
    DotSet dots = DotSet.with(term == null ? null : term.dots, dot);
    return Collisions.plus(first, of(key, value, dots));
  }

  static @Nullable IndexedValue without(
      @Nullable IndexedValue first, long key, Value value, Dot dot) {
    IndexedValue term = Collisions.find(first, value);
    DotSet rest = term == null ? null : DotSet.without(term.dots, dot);
    return rest == null
        ? Collisions.minus(first, value)
        : Collisions.plus(first, of(key, value, rest));
  }
}
