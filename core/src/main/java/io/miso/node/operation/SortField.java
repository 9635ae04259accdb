package io.miso.node.operation;

import io.miso.crdt.JsonPointer;
import java.util.List;

/** A field of a query's order, or of an index. Its text is the path, after a minus sign if the field is descending. */
public record SortField(JsonPointer path, boolean isDescending) {
  /** The maximum number of fields in an order or an index. */
  public static final int MAX_FIELDS = 4;

  public static final int MAX_LENGTH = 256;

  /**
   * Parses the fields of an order or an index.
   *
   * @throws IllegalArgumentException if a path is invalid or repeated, or a limit is exceeded
   */
  public static List<SortField> parse(List<String> texts) {
    return checked(texts.stream()
        .limit(MAX_FIELDS + 1)
        .map(text -> text.startsWith("-")
            ? new SortField(JsonPointer.parse(text.substring(1)), true)
            : new SortField(JsonPointer.parse(text), false))
        .toList());
  }

  /** Reverses {@link #parse}. */
  public static List<String> format(List<SortField> fields) {
    return fields.stream().map(SortField::toString).toList();
  }

  /**
   * Returns the fields of an index.
   *
   * @throws IllegalArgumentException if there are none, or {@link #parse} would refuse them
   */
  public static List<SortField> ofIndex(List<SortField> fields) {
    if (fields.isEmpty()) {
      throw new IllegalArgumentException("an index needs at least one field");
    }
    return checked(fields);
  }

  /**
   * Returns the fields of an order.
   *
   * @throws IllegalArgumentException if there are too many, or one is too long or occurs twice
   */
  public static List<SortField> checked(List<SortField> fields) {
    if (fields.size() > MAX_FIELDS) {
      throw new IllegalArgumentException("an order or an index can have " + MAX_FIELDS + " fields");
    }
    if (fields.stream().anyMatch(field -> field.path.toString().length() > MAX_LENGTH)) {
      throw new IllegalArgumentException(
          "a path in an order or an index can have " + MAX_LENGTH + " characters");
    }
    if (fields.stream().map(SortField::path).distinct().count() < fields.size()) {
      throw new IllegalArgumentException("an order or an index cannot have a field twice");
    }
    return List.copyOf(fields);
  }

  @Override
  public String toString() {
    return (isDescending ? "-" : "") + path;
  }
}
