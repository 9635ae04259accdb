package io.miso.crdt;

import java.util.Collection;

/** Recognizes the ISO 8601 times whose text does not sort by time. Paged collections store their count, so the definition must never change. */
public final class DisplacedTimes {

  /** A zero stands for any digit. */
  private static final String LONGEST = "0000-00-00T00:00:00.000000000";

  private static final int MINUTE_END = "0000-00-00T00:00".length();
  private static final int MILLISECOND_END = "0000-00-00T00:00:00.000".length();

  private DisplacedTimes() {}

  /** Returns true if a value contains a time that is not in UTC with three to nine fractional digits. */
  public static boolean occurIn(Value value) {
    if (value instanceof Value.Text text) {
      return isDisplaced(text.value());
    }
    if (value instanceof ArrayValue array) {
      return occurInAny(array.elements());
    }
    return value instanceof ObjectValue object && occurInAny(object.members().values());
  }

  static boolean occurInAny(Collection<Value> values) {
    for (Value value : values) {
      if (occurIn(value)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isDisplaced(String text) {
    int limit = Math.min(text.length(), LONGEST.length());
    int end = 0;
    while (end < limit && fits(text.charAt(end), LONGEST.charAt(end))) {
      end++;
    }
    return end >= MINUTE_END && (end < MILLISECOND_END || !text.startsWith("Z", end));
  }

  private static boolean fits(char given, char expected) {
    return expected == '0' ? given >= '0' && given <= '9' : given == expected;
  }
}
