package io.miso.sdk;

import java.util.List;

/**
 * The documents of one name in all objects of a function: the query for all of them, and their indexes.
 *
 * @param <T> the Java type of the documents
 */
public interface Documents<T> extends Query<T> {
  /**
   * Creates an index, unless it exists. Each node of the function builds it in the background. This call waits up to a second for that.
   *
   * @param fields up to four JSON pointers: first those that queries test for equality, and then those of their order or range. A minus sign, as in {@code -/restarts}, makes a field
   *     descending.
   * @return true if the index is ready on this node
   * @throws MisoException.LimitExceeded if the function has 16 indexes
   */
  boolean createIndex(String... fields);

  /** Drops an index on all nodes, if it exists. */
  void dropIndex(String... fields);

  /** Returns the indexes. Waits up to a second for those that are not ready. */
  List<IndexInfo> indexes();
}
