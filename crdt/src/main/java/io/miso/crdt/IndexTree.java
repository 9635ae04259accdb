package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.LeveledTree;
import io.miso.crdt.page.PageFile;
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
record IndexTree(LeveledTree tree, boolean hasLongKeys) {
  static final IndexTree EMPTY = new IndexTree(LeveledTree.EMPTY, false);

  /** Keys up to this length are never truncated. That covers UUIDs, and the keys of log entries. */
  static final int MAX_WHOLE_KEY = 56;

  /** Derives a row's whole key from its live dots. */
  interface WholeKeys {
    byte[] of(Row row);
  }

  /** Returns the only row that can have a key, or null. If there are long keys, the caller has to compare the row's live dots. */
  @Nullable
  Row candidate(byte[] key) {
    return key.length <= MAX_WHOLE_KEY || !hasLongKeys
        ? tree.get(key)
        : tree.placeOf(key).prefix();
  }

  /** Returns the number of rows whose whole keys are below some bytes. */
  int rank(byte[] bound, WholeKeys wholeKeys) {
    int rank = tree.rank(bound);
    Row prefix = hasLongKeys ? tree.placeOf(bound).prefix() : null;
    return prefix != null
            && prefix.key().remaining() < bound.length
            && Arrays.compareUnsigned(wholeKeys.of(prefix), bound) >= 0
        ? rank - 1
        : rank;
  }

  /** Adds a key that the index lacks. */
  IndexTree insert(byte[] key, byte[] references, WholeKeys wholeKeys) {
    if (key.length <= MAX_WHOLE_KEY && !hasLongKeys) {
      return new IndexTree(tree.insert(key, references), false);
    }
    LeveledTree.Place place = tree.placeOf(key);
    LeveledTree separated = tree;
    int length = place.keyBytes();
    Row prefix = place.prefix();
    if (prefix != null) {
      byte[] neighbour = wholeKeys.of(prefix);
      int common = Arrays.mismatch(neighbour, key);
      assert common >= 0 : "a key is inserted twice";
      // No other row or bound starts with the prefix, so only these two keys need separating.
      length = common + 1 + LeveledTree.SPARE_BYTES;
      separated = tree.remove(prefix.key().readRest())
          .insert(truncated(neighbour, length), prefix.value().readRest());
    }
    return new IndexTree(separated.insert(truncated(key, length), references), true);
  }

  private static byte[] truncated(byte[] key, int length) {
    return key.length <= MAX_WHOLE_KEY ? key : Arrays.copyOf(key, Math.min(key.length, length));
  }

  /** See {@link LeveledTree#merged}. */
  @SuppressWarnings("ReferenceEquality") // most calls merge nothing
  IndexTree merged(long topRows) {
    LeveledTree merged = tree.merged(topRows, hasLongKeys);
    return merged == tree ? this : new IndexTree(merged, hasLongKeys);
  }

  IndexTree replace(byte[] key, byte[] references) {
    return new IndexTree(tree.replace(stored(key), references), hasLongKeys);
  }

  IndexTree remove(byte[] key) {
    return new IndexTree(tree.remove(stored(key)), hasLongKeys);
  }

  /** Removes rows by their {@link #stored} keys, which it sorts. */
  IndexTree removeAll(List<byte[]> storedKeys) {
    storedKeys.sort(Arrays::compareUnsigned);
    return new IndexTree(tree.removeAll(storedKeys), hasLongKeys);
  }

  /** Returns the key of an existing row as the tree has it. */
  byte[] stored(byte[] key) {
    return key.length <= MAX_WHOLE_KEY
        ? key
        : requireNonNull(candidate(key), "an index lacks a key").key().readRest();
  }

  /** Writes the first of the two parts of the root; {@link LeveledTree#writeLevels} writes the second. */
  void writeTop(PageFile file, ByteWriter out) {
    tree.writeTop(file, out.putByte(hasLongKeys ? 1 : 0));
  }

  static IndexTree readTop(PageFile file, ByteReader in) {
    boolean hasLongKeys = in.readByte() == 1;
    return new IndexTree(LeveledTree.readTop(file, in), hasLongKeys);
  }

  IndexTree readLevels(PageFile file, ByteReader in) {
    return new IndexTree(tree.readLevels(file, in), hasLongKeys);
  }
}
