package io.miso.sdk;

import java.util.Iterator;

/**
 * A paged iteration over the elements of a set or the keys of a map on this node. The iterator
 * fetches one page at a time, so no response has to contain the whole collection. Elements are
 * returned in order: booleans, numbers, strings (by UTF-16 code units), bytes, arrays, objects.
 *
 * <pre>{@code
 * for (String day : days.scan().from("2026-01").until("2026-07")) {
 *   ...
 * }
 * }</pre>
 *
 * <p>A scan is not a snapshot. An element that is present throughout the scan is returned exactly
 * once. An element that is added or removed during the scan may or may not be returned. The
 * iterator blocks while it fetches a page, and throws the same exceptions as a blocking call. A
 * {@code Scan} is immutable and can be iterated repeatedly.
 *
 * @param <E> the Java type of the elements
 */
public interface Scan<E> extends Paged<E> {

  /** Returns a scan that starts at this element, inclusive. The element need not exist. */
  Scan<E> from(E first);

  /** Returns a scan that ends before this element. */
  Scan<E> until(E end);

  /**
   * Returns a scan of only the strings with this prefix.
   *
   * @throws MisoException.InvalidRequest if the prefix contains a lone surrogate
   */
  Scan<E> startingWith(String prefix);

  /**
   * Returns a scan of the same range in descending order. {@link #from} remains the lower bound, and
   * {@link #until} the upper bound.
   */
  default Scan<E> reverse() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns a scan that ends after this many elements.
   *
   * @param n at least 1
   */
  default Scan<E> limit(int n) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Starts the scan.
   *
   * @throws MisoException.WrongType from this method or from the iterator, if an element has
   *     another type than {@code E}
   */
  @Override
  Iterator<E> iterator();
}
