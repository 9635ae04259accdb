package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;

/** An index of a {@link ListedTable}, which is sorted when a query first needs it. */
final class ListedIndex<W extends Write<W>> implements TableIndex<W> {
  private final List<List<Live<W>>> rows;
  private final IntFunction<byte[]> sortKeys;

  private ListedIndex(List<List<Live<W>>> rows, IntFunction<byte[]> sortKeys) {
    this.rows = rows;
    this.sortKeys = sortKeys;
  }

  /** Groups live dots by their keys, in canonical order. */
  static <W extends Write<W>> ListedIndex<W> byKey(List<Live<W>> inDotOrder) {
    List<Live<W>> sorted = new ArrayList<>(inDotOrder);
    sorted.sort((one, other) -> one.write().term().compareTo(other.write().term())); // stable
    List<List<Live<W>>> rows = new ArrayList<>(sorted.size());
    for (int from = 0, until = 1; from < sorted.size(); until++) {
      if (until == sorted.size()
          || !sorted.get(until).write().term().equals(sorted.get(from).write().term())) {
        rows.add(
            until == from + 1
                ? List.of(sorted.get(from))
                : List.copyOf(sorted.subList(from, until)));
        from = until;
      }
    }
    return new ListedIndex<>(
        rows, rank -> SortKeys.of(rows.get(rank).get(0).write().term()));
  }

  /** Returns another index of the same keys, given the sort keys of each. */
  ListedIndex<W> sortedBy(Function<List<Live<W>>, List<byte[]>> keysOf) {
    Map<byte[], List<Live<W>>> sorted = new TreeMap<>(Arrays::compareUnsigned);
    for (List<Live<W>> lives : rows) {
      keysOf.apply(lives).forEach(key -> sorted.put(key, lives));
    }
    return new ListedIndex<>(List.copyOf(sorted.values()), List.copyOf(sorted.keySet())::get);
  }

  @Override
  public int size() {
    return rows.size();
  }

  @Override
  public int rank(byte[] sortKey) {
    return LazyList.countWhile(
        size(), rank -> Arrays.compareUnsigned(sortKeys.apply(rank), sortKey) < 0);
  }

  @Override
  public ByteReader sortKey(int rank) {
    return new ByteReader(sortKeys.apply(rank));
  }

  @Override
  public List<Live<W>> lives(int rank) {
    return rows.get(rank);
  }
}
