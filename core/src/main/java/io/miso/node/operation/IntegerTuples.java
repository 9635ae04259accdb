package io.miso.node.operation;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.Value;

/** The arrays that queries sort and compare element by element. The SDKs store local dates and times as such arrays. */
public final class IntegerTuples {
  /** The length of a local date and time with nanoseconds. */
  public static final int MAX_LENGTH = 7;

  private IntegerTuples() {}

  public static boolean includes(Value value) {
    return value instanceof ArrayValue array
        && !array.elements().isEmpty()
        && array.elements().size() <= MAX_LENGTH
        && array.elements().stream().allMatch(Value.Whole.class::isInstance);
  }
}
