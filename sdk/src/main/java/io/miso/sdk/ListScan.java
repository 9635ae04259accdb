package io.miso.sdk;

/**
 * A paged iteration over a list, from front to back. Pages are fetched by position, so a push or
 * pop at the end where the scan started can make it skip or repeat elements.
 *
 * @param <E> the Java type of the elements
 */
public interface ListScan<E> extends Paged<E> {

  /** Returns a scan from back to front. */
  ListScan<E> reverse();

  /**
   * Returns a scan that ends after this many elements.
   *
   * @param n at least 1
   */
  ListScan<E> limit(int n);
}
