package io.miso.sdk;

import java.util.List;
import java.util.Optional;

/**
 * One page of a {@link Query}, and how the node has found it.
 *
 * @param cursor continues the query with {@link Query#after}, on any node; empty if no more documents match. The next page may be empty.
 * @param index the fields of the index that the node has used; none if it has scanned the function's objects
 * @param examined the number of index entries or objects that the node has read
 * @param <T> the Java type of the documents
 */
public record QueryPage<T>(
    List<Match<T>> matches, Optional<String> cursor, List<String> index, long examined) {
  public QueryPage {
    matches = List.copyOf(matches);
    index = List.copyOf(index);
  }

  public boolean usedIndex() {
    return !index.isEmpty();
  }
}
