package io.miso.sdk;

/**
 * A paged iteration over a sorted set, from the lowest score to the highest. A member whose score
 * changes during the scan may be skipped or returned twice.
 *
 * @param <E> the Java type of the members
 */
public interface SortedSetScan<E> extends Paged<ScoredMember<E>> {

  /** Returns a scan of only the members with at least this score. */
  SortedSetScan<E> minScore(double score);

  /** Returns a scan of only the members with at most this score. */
  SortedSetScan<E> maxScore(double score);

  /** Returns a scan of the same members from the highest score to the lowest. */
  SortedSetScan<E> reverse();

  /**
   * Returns a scan that ends after this many members.
   *
   * @param n at least 1
   */
  SortedSetScan<E> limit(int n);
}
