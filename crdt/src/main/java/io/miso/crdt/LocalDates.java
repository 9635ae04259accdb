package io.miso.crdt;

import java.util.List;

/**
 * Recognizes the arrays in which the SDKs store a local date, with or without a time (docs/records.md), for programs that have no type for it. Their
 * numbers must not merge separately: 31 January and 15 February would give 31 February.
 */
final class LocalDates {
  /** The inclusive bounds of one number. */
  private record Range(long min, long max) {}

  /** From the year to the nanoseconds. */
  private static final List<Range> PARTS = List.of(
      new Range(1_000, 9_999),
      new Range(1, 12),
      new Range(1, 31),
      new Range(0, 23),
      new Range(0, 59),
      new Range(0, 59),
      new Range(0, 999_999_999));

  private static final int PARTS_TO_DAY = 3;
  private static final int PARTS_TO_MINUTE = 5;

  private LocalDates() {}

  static boolean isDate(Value value) {
    List<Value> parts = value instanceof ArrayValue array ? array.elements() : List.of();
    boolean fits = parts.size() == PARTS_TO_DAY
        || (parts.size() >= PARTS_TO_MINUTE && parts.size() <= PARTS.size());
    for (int i = 0; fits && i < parts.size(); i++) {
      fits = parts.get(i) instanceof Value.Whole number
          && number.value() >= PARTS.get(i).min
          && number.value() <= PARTS.get(i).max;
    }
    return fits;
  }
}
