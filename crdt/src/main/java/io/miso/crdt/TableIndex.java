package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import java.util.List;

/** A sorted view of a {@link LiveTable}. Each row has a {@linkplain SortKeys sort key}, and leads to the live dots of one key. Thread-safe. */
interface TableIndex<W extends Write<W>> {
  int size();

  /** Returns the number of rows whose sort keys are below some bytes. */
  int rank(byte[] sortKey);

  /** Returns the number of rows whose sort keys start with a lower byte. */
  default int sectionStart(int firstByte) {
    return rank(new byte[] {(byte) firstByte});
  }

  /** Returns a row's sort key, or its start if it is longer than {@link IndexTree#MAX_WHOLE_KEY}. */
  ByteReader sortKey(int rank);

  /** Returns the live dots of a row's key, in dot order. */
  List<Live<W>> lives(int rank);

  /** Like {@link #lives}, but may avoid reading the payloads. */
  default List<Dot> dots(int rank) {
    return lives(rank).stream().map(Live::dot).toList();
  }

  default Value key(int rank) {
    return lives(rank).get(0).write().term();
  }

  /** Returns a view of the rows' keys. */
  default List<Value> keys() {
    return new LazyList<>(size(), this::key);
  }
}
