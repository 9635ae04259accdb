package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The resets in the secondary index of {@link Cells}, by the replica of their target. */
record Resets(TableIndex<Cell> index) {
  private static final int KEY_BYTES = 1 + 3 * Long.BYTES;

  static byte[] sortKey(Live<Cell> reset) {
    return start(requireNonNull(reset.write().target()).replica())
        .putFixed(reset.dot().sequence(), Long.BYTES)
        .putFixed(Hash.of(reset.dot().replica()), Long.BYTES)
        .toArray();
  }

  private static ByteWriter start(ReplicaId target) {
    return new ByteWriter(KEY_BYTES).putByte(SortKeys.RESET).putFixed(Hash.of(target), Long.BYTES);
  }

  /** Returns some resets of a replica's runs. Different seeds select different ones. */
  List<Live<Cell>> of(ReplicaId replica, long seed, int max) {
    int from = index.rank(start(replica).toArray());
    int count = index.rank(start(replica).putByte(0xff).toArray()) - from;
    List<Live<Cell>> found = new ArrayList<>(0);
    for (int i = 0; i < Math.min(count, max); i++) {
      Live<Cell> reset = at(from + (Math.floorMod(Hash.of(0, seed), count) + i) % count);
      if (requireNonNull(reset.write().target()).replica().equals(replica)) {
        found.add(reset);
      }
    }
    return found;
  }

  /** Returns a view of all resets. */
  List<Live<Cell>> all() {
    int from = index.sectionStart(SortKeys.RESET);
    return new LazyList<>(index.sectionStart(SortKeys.RESET + 1) - from, i -> at(from + i));
  }

  /** Returns the dots of all resets, without reading their cells. */
  CausalContext dots() {
    RemovedDots all = RemovedDots.exactly();
    int until = index.sectionStart(SortKeys.RESET + 1);
    for (int rank = index.sectionStart(SortKeys.RESET); rank < until; rank++) {
      ByteReader key = index.sortKey(rank);
      key.readBytes(1 + Long.BYTES);
      long sequence = key.readFixed(Long.BYTES);
      long writer = key.readFixed(Long.BYTES);
      for (Dot dot : index.dots(rank)) {
        if (dot.sequence() == sequence && Hash.of(dot.replica()) == writer) {
          all.add(dot);
        }
      }
    }
    return all.toContext();
  }

  private Live<Cell> at(int rank) {
    byte[] key = index.sortKey(rank).readRest();
    return index.lives(rank).stream()
        .filter(cell -> cell.write().kind() == Cell.Kind.RESET && Arrays.equals(sortKey(cell), key))
        .findAny()
        .orElseThrow();
  }
}
