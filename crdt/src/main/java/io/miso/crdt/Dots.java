package io.miso.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The index of a map from dots to its fields. It has one {@link Trie} per
 * replica, so successive writes of a replica are adjacent. A lookup costs O(log n), and a change
 * additionally copies one reference per replica.
 */
final class Dots<E extends Dots.Entry> implements DotMap<E> {

  /** The data stored for a dot. */
  interface Entry extends Trie.Entry {
    Dot dot();

    @Override
    default long key() {
      return dot().sequence();
    }
  }

  private static final Dots<?> EMPTY = new Dots<>(new ReplicaId[0], new Trie<?>[0], 0);

  // Most deltas have one entry, which is stored without tries.
  private final @Nullable E only;
  private final ReplicaId[] replicas; // ascending, each with an entry; empty if there is one entry
  private final Trie<?>[] tries;
  private final int size;

  private Dots(E only) {
    this.only = only;
    this.replicas = EMPTY.replicas;
    this.tries = EMPTY.tries;
    this.size = 1;
  }

  private Dots(ReplicaId[] replicas, Trie<?>[] tries, int size) {
    this.only = null;
    this.replicas = replicas;
    this.tries = tries;
    this.size = size;
  }

  static <E extends Entry> Dots<E> of(E entry) {
    return new Dots<>(entry);
  }

  /** Returns the same entries in tries. The result must stay within this class if it has one entry. */
  private Dots<E> inTries() {
    return only == null
        ? this
        : new Dots<>(
            new ReplicaId[] {only.dot().replica()},
            new Trie<?>[] {Trie.<E>empty().plus(only)},
            1);
  }

  @SuppressWarnings("unchecked") // it has no entries of any type
  static <E extends Entry> Dots<E> empty() {
    return (Dots<E>) EMPTY;
  }

  /** Builds a map from entries with strictly ascending dots. */
  static <E extends Entry> Dots<E> ofAscending(List<E> entries) {
    if (entries.size() < 2) {
      return entries.isEmpty() ? empty() : of(entries.get(0));
    }
    int count = 1;
    for (int i = 1; i < entries.size(); i++) {
      count += entries.get(i).dot().replica().equals(entries.get(i - 1).dot().replica()) ? 0 : 1;
    }
    ReplicaId[] replicas = new ReplicaId[count];
    Trie<?>[] tries = new Trie<?>[count];
    for (int i = 0, to = 0; i < count; i++) {
      int from = to;
      replicas[i] = entries.get(from).dot().replica();
      while (to < entries.size() && entries.get(to).dot().replica().equals(replicas[i])) {
        to++;
      }
      tries[i] = Trie.ofAscending(entries, from, to);
    }
    return new Dots<>(replicas, tries, entries.size());
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public List<ReplicaId> replicas() {
    return only == null ? List.of(replicas) : List.of(only.dot().replica());
  }

  @Nullable
  E get(Dot dot) {
    if (only != null) {
      return only.dot().equals(dot) ? only : null;
    }
    int index = indexOf(dot.replica());
    return index < 0 ? null : trie(index).get(dot.sequence());
  }

  /** Adds an entry, replacing any entry with the same dot. */
  Dots<E> plus(E entry) {
    boolean alone = only == null ? isEmpty() : only.dot().equals(entry.dot());
    return alone ? of(entry) : inTries().insert(entry);
  }

  private Dots<E> insert(E entry) {
    ReplicaId replica = entry.dot().replica();
    int index = indexOf(replica);
    if (index >= 0) {
      return with(index, trie(index).plus(entry));
    }
    int at = -index - 1;
    ReplicaId[] names = inserted(replicas, Arrays.copyOf(replicas, replicas.length + 1), at);
    Trie<?>[] more = inserted(tries, Arrays.copyOf(tries, tries.length + 1), at);
    names[at] = replica;
    more[at] = Trie.<E>empty().plus(entry);
    return new Dots<>(names, more, size + 1);
  }

  Dots<E> minus(Dot dot) {
    if (only != null) {
      return only.dot().equals(dot) ? empty() : this;
    }
    int index = indexOf(dot.replica());
    Dots<E> rest = index < 0 ? this : with(index, trie(index).minus(dot.sequence()));
    return rest.size == 1 ? of(rest.iterator().next()) : rest;
  }

  private Dots<E> with(int index, Trie<E> changed) {
    if (changed.isEmpty()) {
      return without(index);
    }
    Trie<?>[] all = tries.clone();
    all[index] = changed;
    return new Dots<>(replicas, all, size - tries[index].count() + changed.count());
  }

  private Dots<E> without(int index) {
    ReplicaId[] names = Arrays.copyOf(replicas, replicas.length - 1);
    Trie<?>[] fewer = Arrays.copyOf(tries, names.length);
    System.arraycopy(replicas, index + 1, names, index, names.length - index);
    System.arraycopy(tries, index + 1, fewer, index, fewer.length - index);
    return new Dots<>(names, fewer, size - tries[index].count());
  }

  private static <T> T[] inserted(T[] before, T[] longer, int at) {
    System.arraycopy(before, at, longer, at + 1, before.length - at);
    return longer;
  }

  @Override
  public Iterator<E> within(DotRange range) {
    if (only != null) {
      return isIn(only, range) ? iterator() : Collections.emptyIterator();
    }
    int index = indexOf(range.replica());
    return index < 0
        ? Trie.<E>empty().iterator()
        : trie(index).iterator(range.first(), range.last());
  }

  private static boolean isIn(Entry entry, DotRange range) {
    return entry.dot().replica().equals(range.replica())
        && range.first() <= entry.key()
        && entry.key() <= range.last();
  }

  @Override
  public long sum(DotRange range) {
    if (only != null) {
      return isIn(only, range) ? only.sum() : 0;
    }
    int index = indexOf(range.replica());
    return index < 0 ? 0 : tries[index].sum(range.first(), range.last());
  }

  @Override
  public long sum() {
    long sum = only == null ? 0 : only.sum();
    for (Trie<?> trie : tries) {
      sum += trie.sum();
    }
    return sum;
  }

  @Override
  public void cut(int atMost, Part part) {
    if (only != null) {
      part.accept(new DotRange(only.dot().replica(), only.key(), only.key()), only.sum());
    }
    for (int i = 0; i < replicas.length; i++) {
      ReplicaId replica = replicas[i];
      tries[i].cut(
          atMost,
          (first, last, count, sum) -> part.accept(
              new DotRange(replica, Math.max(1, first), last < 0 ? Long.MAX_VALUE : last), sum));
    }
  }

  @Override
  public Iterator<E> iterator() {
    if (tries.length == 0) {
      return only == null
          ? Collections.emptyIterator()
          : Collections.singleton(only).iterator();
    }
    return new Iterator<>() {
      private int next = 0;
      private Iterator<E> current = Trie.<E>empty().iterator();

      @Override
      public boolean hasNext() {
        while (!current.hasNext() && next < tries.length) {
          current = trie(next++).iterator();
        }
        return current.hasNext();
      }

      @Override
      public E next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return current.next();
      }
    };
  }

  @Override
  public void forEach(Consumer<? super E> action) {
    if (only != null) {
      action.accept(only);
    }
    for (int i = 0; i < tries.length; i++) {
      trie(i).forEach(action);
    }
  }

  private int indexOf(ReplicaId replica) {
    return Arrays.binarySearch(replicas, replica);
  }

  @SuppressWarnings("unchecked") // only entries of this type are added
  private Trie<E> trie(int index) {
    return (Trie<E>) tries[index];
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (E entry : this) {
      text.append(text.length() == 1 ? "" : ", ").append(entry);
    }
    return text.append('}').toString();
  }
}
