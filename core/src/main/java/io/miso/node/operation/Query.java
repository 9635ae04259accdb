package io.miso.node.operation;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * Selects documents of one name from the objects of a function (docs/queries.md).
 *
 * @param idPrefix selects the objects whose ids start with it; empty for all
 * @param order the object id breaks ties
 * @param limit the maximum number of documents; 0 for no limit. A count ignores it.
 * @param isCount true to count the documents instead of returning them
 * @param cursor empty for the first page, and then {@link QueryResult#next}
 */
public record Query(
    String name,
    String idPrefix,
    Filter filter,
    List<SortField> order,
    int limit,
    boolean isCount,
    String cursor) {
  /** The maximum number of documents in a page. */
  public static final int MAX_PAGE = 1_000;

  /** The maximum number of documents that match a live query. */
  public static final int MAX_LIVE = 10_000;

  private static final int MAX_CURSOR_LENGTH = 1 << 17;

  /**
   * Validates a query.
   *
   * @throws IllegalArgumentException if a part is invalid, or the cursor belongs to another query
   */
  public Query {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a query needs the name of its documents");
    }
    if (limit < 0) {
      throw new IllegalArgumentException("the limit of a query must not be negative");
    }
    order = SortField.checked(order);
    if (!cursor.isEmpty() && !startsWith(cursor, fingerprint(name, filter, order, isCount))) {
      throw new IllegalArgumentException(
          "the cursor does not belong to this query; pass one that a page of the same filter and order has returned");
    }
  }

  /** Returns the same query for another page. */
  public Query page(int size, String from) {
    return new Query(name, idPrefix, filter, order, size, isCount, from);
  }

  /** Returns the cursor of the page after a position, whose meaning is the node's own. */
  public String cursorAfter(byte[] position) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(ByteBuffer.allocate(Integer.BYTES + position.length)
            .putInt(fingerprint(name, filter, order, isCount))
            .put(position)
            .array());
  }

  /** Returns the position in the cursor; empty for the first page. */
  public byte[] position() {
    byte[] bytes = Base64.getUrlDecoder().decode(cursor);
    return Arrays.copyOfRange(bytes, Math.min(Integer.BYTES, bytes.length), bytes.length);
  }

  private static int fingerprint(
      String name, Filter filter, List<SortField> order, boolean isCount) {
    return List.of(name, filter.fingerprint(), SortField.format(order), isCount).hashCode();
  }

  private static boolean startsWith(String cursor, int fingerprint) {
    if (cursor.length() > MAX_CURSOR_LENGTH) {
      return false;
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(cursor);
      return bytes.length > Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == fingerprint;
    } catch (IllegalArgumentException notBase64) {
      return false;
    }
  }
}
