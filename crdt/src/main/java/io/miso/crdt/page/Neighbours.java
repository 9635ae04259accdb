package io.miso.crdt.page;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows on both sides of a key, each null if there is none.
 *
 * @param above may have the key itself
 */
record Neighbours(@Nullable Row below, @Nullable Row above) {
  static Neighbours in(byte[] rows, byte[] key) {
    int rank = Rows.rank(rows, key);
    return new Neighbours(
        rank == 0 ? null : new Row(rows, rank - 1),
        rank == Rows.size(rows) ? null : new Row(rows, rank));
  }

  static Neighbours around(List<Row> rows, int rank) {
    return new Neighbours(
        rank == 0 ? null : rows.get(rank - 1), rank == rows.size() ? null : rows.get(rank));
  }

  boolean isComplete() {
    return below != null && above != null;
  }

  /** Combines the neighbours in a leaf with those in its patch. A side becomes null if its nearest row is removed. */
  Neighbours patched(Neighbours patch) {
    return new Neighbours(nearer(below, patch.below, 1), nearer(above, patch.above, -1));
  }

  private static @Nullable Row nearer(@Nullable Row base, @Nullable Row patch, int towardsKey) {
    if (patch == null || (base != null && towardsKey * base.compareKey(patch) > 0)) {
      return base;
    }
    return Rows.isRemoval(patch.rows, patch.index) ? null : patch;
  }

  /** Returns the row whose key is equal to the key or a prefix of it, or null. No row may be a prefix of another. */
  @Nullable
  Row prefixOf(byte[] key) {
    if (above != null && above.isPrefixOf(key)) {
      return above;
    }
    return below != null && below.isPrefixOf(key) ? below : null;
  }

  /** Returns the length of the longest prefix that any row shares with the key. */
  int commonBytes(byte[] key) {
    return Math.max(
        below == null ? 0 : below.commonBytes(key), above == null ? 0 : above.commonBytes(key));
  }
}
