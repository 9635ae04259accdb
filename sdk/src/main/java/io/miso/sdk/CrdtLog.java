package io.miso.sdk;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An append-only log, ordered by the ids of its entries. An id starts with the time of the append,
 * so an entry from another node can arrive later than one with a greater id.
 *
 * <p>The cap belongs to the handle and is applied by each {@link #append}. All concurrent entries
 * stay, so the log can exceed the cap until the next append. A map cannot hold this type.
 *
 * @param <E> the Java type of the elements
 */
public interface CrdtLog<E>
    extends Watchable<Page<LogEntry<E>>>,
        Conditional<Page<LogEntry<E>>>,
        Expiring,
        Renewable<Page<LogEntry<E>>> {

  /** Adds an entry, and removes the oldest entries beyond the cap. Returns the entry's id. */
  String append(E element);

  /** Asynchronous version of {@link #append}. */
  CompletionStage<String> appendAsync(E element);

  /** Returns the number of entries on this node. */
  int size();

  /** Asynchronous version of {@link #size}. */
  CompletionStage<Integer> sizeAsync();

  /**
   * Returns up to {@code n} of the newest entries, newest first.
   *
   * @param n at least 1
   */
  List<LogEntry<E>> latest(int n);

  /** Asynchronous version of {@link #latest}. */
  CompletionStage<List<LogEntry<E>>> latestAsync(int n);

  /** Returns a scan that reads the entries on this node page by page. */
  LogScan<E> scan();
}
