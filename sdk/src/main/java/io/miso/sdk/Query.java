package io.miso.sdk;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An immutable selection of a function's documents of one name. Iterating over it fetches a page at a time.
 *
 * <pre>{@code
 * Query<Device> offline = miso.documents("state", DEVICE).where(field("/online").is(false));
 * List<Match<Device>> worst = offline.orderByDescending("/restarts").limit(20).list();
 * }</pre>
 *
 * <p>A query reads the documents of the local node, or those of the primary if the function has failover. It sees every write that this node has acknowledged before. It is not a
 * snapshot: a document that changes meanwhile may be missed, or be on two pages.
 *
 * <p>The methods that run a query fail with {@link MisoException.InvalidRequest} if a path, a filter or a cursor is invalid, with {@link MisoException.LimitExceeded} if there are too
 * many documents to sort without an index, and with {@link MisoException.WrongType} if a document is not a {@code T}.
 *
 * @param <T> the Java type of the documents
 */
public interface Query<T> extends Paged<Match<T>> {
  /** Returns the query for the documents that also pass this filter. */
  Query<T> where(Filter filter);

  /** Returns the query for only the objects whose ids start with a prefix. */
  Query<T> idPrefix(String prefix);

  /**
   * Adds a field to the order. Missing fields come first, then null, booleans, numbers, strings, bytes, arrays and objects. The object id breaks ties.
   *
   * @param path a JSON pointer
   */
  Query<T> orderBy(String path);

  /** Like {@link #orderBy}, in the opposite direction. */
  Query<T> orderByDescending(String path);

  /**
   * Returns the query for only the first documents.
   *
   * @param max at least 1
   */
  Query<T> limit(int max);

  /** Returns the query for the documents after a {@link QueryPage#cursor} of the same filter and order. */
  Query<T> after(String cursor);

  /** Returns all matching documents, up to the limit. */
  List<Match<T>> list();

  CompletionStage<List<Match<T>>> listAsync();

  /** Returns the first documents, up to the limit or else 100, with the cursor of the next page. */
  QueryPage<T> page();

  CompletionStage<QueryPage<T>> pageAsync();

  /** Returns the number of matching documents. It ignores the order, the limit and the cursor. */
  long count();

  CompletionStage<Long> countAsync();

  /**
   * Starts a live query. The watcher gets the matching documents in their order, then {@link Watcher#complete}, and then each document that enters the result, changes or leaves.
   * After a reconnect it gets only the differences. The watch ends if more than 10,000 documents match, unless the limit is lower.
   *
   * @throws MisoException.InvalidRequest if the query has a cursor
   */
  Watch watch(Watcher<? super MatchChange<T>> watcher);
}
