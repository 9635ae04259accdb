package io.miso.sdk;

/**
 * A paged iteration over a log, oldest entry first.
 *
 * @param <E> the Java type of the elements
 */
public interface LogScan<E> extends Paged<LogEntry<E>> {

  /**
   * Returns a scan that starts after this id in the direction of the scan, so a reversed scan returns
   * older entries. The entry need not exist.
   */
  LogScan<E> after(String id);

  /** Returns a scan that starts with the newest entry. */
  LogScan<E> reverse();

  /**
   * Returns a scan that ends after this many entries.
   *
   * @param n at least 1
   */
  LogScan<E> limit(int n);
}
