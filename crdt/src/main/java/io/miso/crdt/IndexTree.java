package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.Row;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable tree from sort keys to {@linkplain WriterTrees#references references}. Of a long key it stores only enough to separate it from its
 * neighbours, so the index stays small however large the elements are.
 *
 * <p>Invariant: no stored key is a prefix of another, so the rows have the order of their whole keys.
 *
 * @param hasLongKeys false if all keys are whole
 */
record IndexTree(PageTree tree, boolean hasLongKeys) {
  static final IndexTree EMPTY = new IndexTree(PageTree.empty(PageTree.Shape.INDEX), false);

  /** Keys up to this length are never truncated. That covers UUIDs, and the keys of log entries. */
  static final int MAX_WHOLE_KEY = 56;

  /** With these further bytes, a new neighbour rarely forces a key to be extended. */
  private static final int SPARE_BYTES = 3;

  /** Derives a row's whole key from its live dots. */
  interface WholeKeys {
    byte[] of(Row row);
  }

  /** Returns the only row that can have a key, or null. If there are long keys, the caller has to compare the row's live dots. */
  @Nullable
  Row candidate(byte[] key) {
    if (key.length <= MAX_WHOLE_KEY || !hasLongKeys) {
      return tree.get(key);
    }
    int rank = tree.rank(Arrays.copyOf(key, key.length + 1));
    Row floor = rank == 0 ? null : tree.rows().get(rank - 1);
    return floor != null && isPrefix(floor, key) ? floor : null;
  }

  static boolean isPrefix(Row row, byte[] key) {
    return commonBytes(row, key) == row.key().remaining();
  }

  private static int commonBytes(Row row, byte[] key) {
    int mismatch = Arrays.mismatch(row.key().readRest(), key);
    return mismatch < 0 ? key.length : mismatch;
  }

  /** Returns the number of rows whose whole keys are below some bytes. */
  int rank(byte[] bound, WholeKeys wholeKeys) {
    int rank = tree.rank(bound);
    Row below = hasLongKeys && rank > 0 ? tree.rows().get(rank - 1) : null;
    return below != null
            && isPrefix(below, bound)
            && Arrays.compareUnsigned(wholeKeys.of(below), bound) >= 0
        ? rank - 1
        : rank;
  }

  /** Adds a key that the index lacks. */
  IndexTree insert(byte[] key, byte[] references, WholeKeys wholeKeys) {
    if (key.length <= MAX_WHOLE_KEY && !hasLongKeys) {
      return new IndexTree(tree.insert(key, references, 0), false);
    }
    int rank = tree.rank(key);
    List<Row> rows = tree.rows();
    Row below = rank == 0 ? null : rows.get(rank - 1);
    PageTree separated = tree;
    int common;
    if (below != null && isPrefix(below, key)) {
      byte[] neighbour = wholeKeys.of(below);
      common = Arrays.mismatch(neighbour, key);
      assert common >= 0 : "a key is inserted twice";
      separated = tree.remove(below.key().readRest(), 0)
          .insert(truncated(neighbour, common), below.value().readRest(), 0);
    } else {
      common = Math.max(
          below == null ? 0 : commonBytes(below, key),
          rank == rows.size() ? 0 : commonBytes(rows.get(rank), key));
    }
    return new IndexTree(separated.insert(truncated(key, common), references, 0), true);
  }

  private static byte[] truncated(byte[] key, int commonBytes) {
    return key.length <= MAX_WHOLE_KEY
        ? key
        : Arrays.copyOf(key, Math.min(key.length, commonBytes + 1 + SPARE_BYTES));
  }

  IndexTree replace(byte[] key, byte[] references) {
    return new IndexTree(tree.replace(stored(key), references), hasLongKeys);
  }

  IndexTree remove(byte[] key) {
    return new IndexTree(tree.remove(stored(key), 0), hasLongKeys);
  }

  /** Removes rows by their {@link #stored} keys, which it sorts. */
  IndexTree removeAll(List<byte[]> storedKeys) {
    storedKeys.sort(Arrays::compareUnsigned);
    return new IndexTree(tree.removeAll(storedKeys, index -> 0), hasLongKeys);
  }

  /** Returns the key of an existing row as the tree has it. */
  byte[] stored(byte[] key) {
    return key.length <= MAX_WHOLE_KEY
        ? key
        : requireNonNull(candidate(key), "an index lacks a key").key().readRest();
  }

  void writeRoot(PageFile file, ByteWriter out) {
    file.writeRoot(tree, out.putByte(hasLongKeys ? 1 : 0));
  }

  static IndexTree readRoot(PageFile file, ByteReader in) {
    boolean hasLongKeys = in.readByte() == 1;
    return new IndexTree(file.readRoot(PageTree.Shape.INDEX, in), hasLongKeys);
  }
}
