package io.miso.crdt.page;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells for most absent keys that a {@link Level} lacks them, at an eighth of its size. The level is cut into segments, each with a {@link PrefixBloom}
 * filter. A segment's key, its <em>bound</em>, is that of its last row when the filter was built. Removed rows stay in a filter until it is rebuilt.
 *
 * <p>Invariants: each row is in the filter of the first segment whose bound is not below it. No row is a proper prefix of a bound.
 */
record KeyFilter(PageTree segments) {
  static final KeyFilter EMPTY = new KeyFilter(PageTree.empty(PageTree.Shape.LEVEL));

  // These bits per key give about 0.1 % and 0.4 % false positives.
  private static final int SMALL_LEVEL_BITS = 16;
  private static final int LARGE_LEVEL_BITS = 12;

  /** The filters of such a level take a twelfth of the cache. */
  private static final long SMALL_LEVEL_ROWS =
      PageLimits.CACHE_BYTES / 12 * Byte.SIZE / SMALL_LEVEL_BITS;

  /** Segments are combined if on average they have less than this fraction of their capacity. */
  private static final int SPARSE_PARTS = 8;

  /** A filter covers at most this many bytes beyond those that its whole segment shares. */
  private static final int DISTINCTIVE_BYTES = 8;

  /**
   * The length to which a new key may be truncated.
   *
   * @param isCertain false if the length only separates the key from the bounds, and its neighbours have to be read
   */
  record Clearance(int keyBytes, boolean isCertain) {}

  /** Returns false if no row has a key or a prefix of it. */
  boolean mayHavePrefixOf(byte[] key) {
    return mayHavePrefixOf(key, segments.neighbours(key));
  }

  /** By the second invariant, the only row of an earlier segment that can be a prefix is its bound. */
  private static boolean mayHavePrefixOf(byte[] key, Neighbours bounds) {
    Row earlier = bounds.below();
    Row own = bounds.above();
    return (earlier != null && earlier.isPrefixOf(key))
        || (own != null && PrefixBloom.mayContain(own.value(), key));
  }

  Clearance clearance(byte[] key) {
    Neighbours bounds = segments.neighbours(key);
    int beyondBounds = bounds.commonBytes(key) + 1;
    Row own = bounds.above();
    int filtered = own == null ? 0 : PrefixBloom.prefixBytes(own.value());
    // A bound is further away than a neighbour, which shares about one more byte with the key.
    return filtered == PrefixBloom.WHOLE_KEYS || mayHavePrefixOf(key, bounds)
        ? new Clearance(beyondBounds, false)
        : new Clearance(Math.max(filtered, beyondBounds + 1 + LeveledTree.SPARE_BYTES), true);
  }

  /** Returns the highest key that one step may insert together with another, or null if there is no limit. */
  byte @Nullable [] endOfStep(byte[] key) {
    int last = segments.rank(key) + PageLimits.STEP_SEGMENTS - 1;
    return last >= segments.size() - 1 ? null : bound(last);
  }

  /** Rebuilds the segments that have received a range of keys. The last segment receives the keys above all bounds. */
  KeyFilter afterInsertion(PageTree rows, byte[] first, byte[] last, boolean hasTruncatedKeys) {
    int until = Math.min(segments.rank(last) + 1, segments.size());
    int from = Math.max(0, Math.min(segments.rank(first), until - 1));
    return rebuild(rows, from, until, hasTruncatedKeys);
  }

  /** Keeps the size of this filter in proportion to the remaining rows. */
  KeyFilter afterRemoval(PageTree rows) {
    if (rows.size() == 0) {
      return EMPTY;
    }
    KeyFilter filter = this;
    // The start varies with the size, so that successive removals visit all segments.
    for (int next = rows.size(); filter.isSparse(rows); next++) {
      int from = next % (filter.segments.size() - 1);
      filter = filter.rebuild(
          rows, from, from + 2, filter.hasPrefixes(from) || filter.hasPrefixes(from + 1));
    }
    return filter;
  }

  private boolean isSparse(PageTree rows) {
    return (segments.size() - 1L) * PageLimits.SEGMENT_ROWS > (long) SPARSE_PARTS * rows.size();
  }

  private boolean hasPrefixes(int segment) {
    return PrefixBloom.prefixBytes(segments.rows().get(segment).value()) != PrefixBloom.WHOLE_KEYS;
  }

  private byte[] bound(int segment) {
    return segments.rows().get(segment).key().readRest();
  }

  /** Replaces the segments from one rank up to, but not including, another by as many as their rows need. */
  private KeyFilter rebuild(PageTree rows, int from, int until, boolean hasTruncatedKeys) {
    byte[] below = from == 0 ? Rows.NO_VALUE : bound(from - 1);
    int first = from == 0 ? 0 : LeveledTree.rankAfter(rows, below);
    int end =
        until == segments.size() ? rows.size() : LeveledTree.rankAfter(rows, bound(until - 1));
    List<Row> all = rows.rows();
    List<Row> built = new ArrayList<>();
    int parts = (end - first + PageLimits.SEGMENT_ROWS - 1) / PageLimits.SEGMENT_ROWS;
    for (; parts > 0; parts--) {
      List<Row> part = new ArrayList<>(all.subList(first, first + (end - first) / parts));
      Row last = part.get(part.size() - 1);
      int prefixBytes = hasTruncatedKeys
          ? Math.min(shortestKey(part), last.commonBytes(below) + DISTINCTIVE_BYTES)
          : PrefixBloom.WHOLE_KEYS;
      below = last.key().readRest();
      built.add(new Row(Rows.of(below, PrefixBloom.of(part, prefixBytes, bitsPerKey(rows))), 0));
      first += part.size();
    }
    List<byte[]> replaced = Row.keys(segments.rows().subList(from, until));
    return new KeyFilter(
        segments.removeAll(replaced, index -> 0).insertAll(built, Row.keys(built)));
  }

  /** A false positive costs a read in any level, but avoiding it takes less cache in a small one (Dayan et al. 2017). */
  private static int bitsPerKey(PageTree rows) {
    return rows.size() <= SMALL_LEVEL_ROWS ? SMALL_LEVEL_BITS : LARGE_LEVEL_BITS;
  }

  private static int shortestKey(List<Row> rows) {
    int shortest = Integer.MAX_VALUE;
    for (int i = 0; i < rows.size(); i++) {
      shortest = Math.min(shortest, rows.get(i).key().remaining());
    }
    return shortest;
  }
}
