package io.miso.node.operation;

import io.miso.crdt.Value;
import java.util.List;

/**
 * One page of a {@link Query}. It can be short, or empty, even if it is not the last.
 *
 * @param matches in the query's order; none for a count
 * @param count the number of matching documents in this page
 * @param next the cursor of the next page; empty after the last one
 * @param index the fields of the index that was used; none if the node has scanned the objects
 * @param examined the number of index entries or objects that the node has read
 */
public record QueryResult(
    List<Match> matches, long count, String next, List<SortField> index, long examined) {
  /** A document, and the id of its object. */
  public record Match(String objectId, Value value) {}

  public QueryResult {
    matches = List.copyOf(matches);
    index = List.copyOf(index);
  }
}
