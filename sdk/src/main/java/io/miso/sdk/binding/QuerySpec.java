package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.Filter;
import java.util.List;

/**
 * The request for one page of a query.
 *
 * @param order JSON pointers, each after a minus sign if it is descending
 * @param limit 0 for none
 * @param cursor empty for the first page
 */
public record QuerySpec(
    String name,
    String idPrefix,
    Filter filter,
    List<String> order,
    int limit,
    boolean isCount,
    String cursor) {

  /**
   * A page, which can be short or empty even if it is not the last.
   *
   * @param next empty after the last page
   */
  public record Result(
      List<Row> rows, long count, String next, List<String> index, long examined) {}

  /** A document, and the id of its object. */
  public record Row(String objectId, Element value) {}

  /** The requests about indexes. */
  public enum IndexAction {
    LIST,
    CREATE,
    DROP
  }

  public QuerySpec page(int size, String from) {
    return new QuerySpec(name, idPrefix, filter, order, size, isCount, from);
  }
}
