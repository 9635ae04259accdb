package io.miso.crdt.page;

import org.jspecify.annotations.Nullable;

/**
 * A leaf as its difference from another, which need not be in memory. A write then neither copies nor retains a whole leaf, and a checkpoint need
 * not rewrite one.
 *
 * @param patch in the form of {@link Rows}
 * @param insertions has bit i set if the base lacks the key of row i of the patch
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PatchedLeaf(Page base, byte[] patch, long insertions) {

  /** This object, its array, and the {@link Page} and {@link PageAddress} of the base. */
  private static final int OBJECT_BYTES = 160;

  static PatchedLeaf of(Page base, byte[] key, byte[] value, boolean isNew) {
    return new PatchedLeaf(base, Rows.of(key, value), isNew ? 1 : 0);
  }

  /** Returns true if {@link #insertions} has no room for another row. */
  boolean isFull() {
    return Rows.size(patch) == Long.SIZE - 1;
  }

  /** Takes the parameters of a {@link RowChange}. */
  PatchedLeaf with(byte[] key, byte[] value, boolean isNew) {
    int found = Rows.search(patch, key);
    int at = found < 0 ? ~found : found;
    if (found < 0) {
      long rest = (insertions >>> at << 1) | (isNew ? 1 : 0);
      return new PatchedLeaf(
          base,
          Rows.splice(patch, at, at, Rows.of(key, value)),
          insertionsBefore(at) | (rest << at));
    }
    if (value.length == 0 && ((insertions >>> at) & 1) == 1) {
      return new PatchedLeaf(
          base,
          Rows.splice(patch, at, at + 1, Rows.NONE),
          insertionsBefore(at) | (insertions >>> (at + 1) << at));
    }
    return new PatchedLeaf(base, Rows.splice(patch, at, at + 1, Rows.of(key, value)), insertions);
  }

  private long insertionsBefore(int row) {
    return insertions & ((1L << row) - 1);
  }

  /** Returns the number of rows that the first rows of the patch add. It may be negative. */
  private int growthBefore(int row) {
    int growth = Long.bitCount(insertionsBefore(row));
    for (int i = 0; i < row; i++) {
      growth -= Rows.isRemoval(patch, i) ? 1 : 0;
    }
    return growth;
  }

  @Nullable
  Row find(byte[] key) {
    int found = Rows.search(patch, key);
    if (found < 0) {
      return base.find(key);
    }
    return Rows.isRemoval(patch, found) ? null : new Row(patch, found);
  }

  int rank(byte[] key) {
    return base.rank(key) + growthBefore(Rows.rank(patch, key));
  }

  /** Returns a row by its rank, without merging the patch. */
  Row row(int rank) {
    byte[] rows = base.rows();
    int low = 0;
    int high = Rows.size(patch);
    while (low < high) {
      int middle = (low + high) >>> 1;
      int found = Rows.search(rows, 0, patch, middle);
      int ofMiddle = (found < 0 ? ~found : found) + growthBefore(middle);
      if (ofMiddle == rank && !Rows.isRemoval(patch, middle)) {
        return new Row(patch, middle);
      }
      if (ofMiddle <= rank) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return new Row(rows, rank - growthBefore(low));
  }

  byte[] encode(PageLink toBase) {
    ByteWriter out = new ByteWriter(PageLink.USUAL_BYTES + patch.length).putVarint(1);
    toBase.writeTo(out);
    return out.putVarint(insertions).putBytes(patch).toArray();
  }

  /** Reads the bytes after the link. */
  static PatchedLeaf decode(Page base, ByteReader in) {
    long insertions = in.readVarint();
    return new PatchedLeaf(base, in.readRest(), insertions);
  }

  int heapBytes() {
    return OBJECT_BYTES + patch.length;
  }

  long unsavedBytes() {
    return heapBytes() + base.unsavedBytes();
  }
}
