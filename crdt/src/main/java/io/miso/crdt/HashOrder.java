package io.miso.crdt;

import io.miso.crdt.page.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The visible keys of a table by the upper halves of their hashes. That order does not depend on the other keys, so it supports a cursor without
 * state. Lookups do not use it, so keys with equal hashes cost nothing.
 */
record HashOrder<W extends Write<W>>(TableIndex<W> index) {
  static final int HASH_BYTES = Integer.BYTES;

  /** Starts the sort key of a row. The rest only has to be unique. */
  static ByteWriter startKey(long hash, int restBytes) {
    return new ByteWriter(HASH_BYTES + restBytes).putFixed(hash >>> Integer.SIZE, HASH_BYTES);
  }

  /** Returns about {@code count} elements from a cursor on. Those with the same cursor are on the same page. */
  <T> ScanPage<T> scan(long cursor, int count, Function<List<Live<W>>, T> element) {
    List<T> found = new ArrayList<>();
    DecodedSize size = new DecodedSize();
    for (int rank = index.rank(startKey(cursor, 0).toArray()); rank < index.size(); rank++) {
      if ((found.size() >= Math.max(1, count) || size.isExcessive())
          && cursorOf(rank) != cursorOf(rank - 1)) {
        return new ScanPage<>(found, cursorOf(rank));
      }
      List<Live<W>> lives = index.lives(rank);
      lives.forEach(size::add);
      found.add(element.apply(lives));
    }
    return new ScanPage<>(found, 0);
  }

  private long cursorOf(int rank) {
    return index.sortKey(rank).readFixed(HASH_BYTES) << Integer.SIZE;
  }
}
