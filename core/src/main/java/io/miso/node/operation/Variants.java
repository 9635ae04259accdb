package io.miso.node.operation;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.util.HexFormat;
import java.util.PrimitiveIterator;

/**
 * The ways in which a stored element may differ from a given one, and still mean the same to a client. See ADR 0054.
 *
 * @param digits as {@code Operation.variants} in the session protocol; empty if only the element itself matches
 */
public record Variants(String digits) {
  public static final Variants NONE = new Variants("");

  public static final int OPTIONAL = 1;
  public static final int SECONDS = 2;
  public static final int MILLISECONDS = 4;
  public static final int ANY_OFFSET = 8;

  /**
   * Validates the variants of an element.
   *
   * @throws IllegalArgumentException if the digits do not fit the element
   */
  public static Variants of(Value element, String digits) {
    if (digits.isEmpty()) {
      return NONE;
    }
    if (digits.length() != partCount(element) || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw new IllegalArgumentException(
          "variants: expected one hex digit per part of the element");
    }
    return new Variants(digits);
  }

  public boolean isEmpty() {
    return digits.isEmpty();
  }

  /** Returns the bits of each part. */
  public PrimitiveIterator.OfInt bits() {
    return digits.chars().map(HexFormat::fromHexDigit).iterator();
  }

  private static int partCount(Value part) {
    if (part instanceof ArrayValue array) {
      return 1 + array.elements().stream().mapToInt(Variants::partCount).sum();
    }
    return part instanceof ObjectValue object
        ? 1 + object.members().values().stream().mapToInt(Variants::partCount).sum()
        : 1;
  }
}
