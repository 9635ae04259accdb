package io.miso.crdt;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** An immutable map from the live dots of a store to entries, in dot order. */
sealed interface DotMap<E extends Dots.Entry> extends Iterable<E> permits Dots, LiveTable {
  /** Receives the parts into which {@link #cut} divides the dots. */
  interface Part {
    void accept(DotRange range, long sum);
  }

  int size();

  default boolean isEmpty() {
    return size() == 0;
  }

  /** Returns the replicas that have an entry, in ascending order. */
  List<ReplicaId> replicas();

  /** Returns the entries of a run of dots, in order. */
  Iterator<E> within(DotRange range);

  /** Returns the sum of all entries, which wraps on overflow. */
  long sum();

  /** Returns the sum of the entries of a run of dots. */
  long sum(DotRange range);

  /** Partitions all dots, in order, into runs of at most the given number of entries. */
  void cut(int atMost, Part part);

  /** Returns all dots in order. */
  default List<Dot> toList() {
    List<Dot> dots = new ArrayList<>(size());
    forEach(entry -> dots.add(entry.dot()));
    return dots;
  }
}
