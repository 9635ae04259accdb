package io.miso.crdt;

import java.util.List;

/**
 * Recognizes the arrays in which the SDKs store local dates and times (docs/records.md). Their numbers must not merge separately: 31 January and 15
 * February would give 31 February.
 */
final class LocalTimes {
  /** The inclusive bounds of one number. */
  private record Range(long min, long max) {}

  private static final List<Range> DATE =
      List.of(new Range(1_000, 9_999), new Range(1, 12), new Range(1, 31));

  /** The seconds and nanoseconds are optional. */
  private static final List<Range> TIME =
      List.of(new Range(0, 23), new Range(0, 59), new Range(0, 59), new Range(0, 999_999_999));

  private static final int SHORTEST_TIME = 2;

  private LocalTimes() {}

  /** Returns true if a change replaces one date or time with another. A short list of small numbers looks like a time, so it may still grow and shrink at its end. */
  static boolean isReplacement(List<Value> old, List<Value> next) {
    return (isDate(old) && isDate(next))
        || (isTime(old) && isTime(next) && !startsWith(old, next) && !startsWith(next, old));
  }

  private static boolean isDate(List<Value> values) {
    int size = values.size();
    return size >= DATE.size()
        && fits(values.subList(0, DATE.size()), DATE)
        && (size == DATE.size() || isTime(values.subList(DATE.size(), size)));
  }

  private static boolean isTime(List<Value> values) {
    return values.size() >= SHORTEST_TIME && values.size() <= TIME.size() && fits(values, TIME);
  }

  private static boolean fits(List<Value> values, List<Range> ranges) {
    for (int i = 0; i < values.size(); i++) {
      if (!(values.get(i) instanceof Value.Whole number)
          || number.value() < ranges.get(i).min
          || number.value() > ranges.get(i).max) {
        return false;
      }
    }
    return true;
  }

  private static boolean startsWith(List<Value> whole, List<Value> start) {
    return whole.size() >= start.size() && whole.subList(0, start.size()).equals(start);
  }
}
