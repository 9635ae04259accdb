package io.miso.node.operation;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.util.HexFormat;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/**
 * The ways in which a stored element may differ from a given one, and still mean the same to a client. See ADR 0054.
 *
 * @param digits as {@code Operation.variants} in the session protocol; empty if only the element itself matches
 * @param moreDigits as {@code Operation.more_variants}; may be empty
 */
public record Variants(String digits, String moreDigits) {
  public static final Variants NONE = new Variants("");

  public static final int OPTIONAL = 1;
  public static final int SECONDS = 2;
  public static final int MILLISECONDS = 4;
  public static final int ANY_OFFSET = 8;
  public static final int NULL = 16;

  /** Marks an optional member as a null that the client's own form lacks. It changes only the order of a search. */
  public static final int DROPPED = 32;

  /** The bits that only a time has. */
  public static final int TIME = SECONDS | MILLISECONDS | ANY_OFFSET;

  public Variants(String digits) {
    this(digits, "");
  }

  /** Validates variants that have no further digits. */
  public static Variants of(Value element, String digits) {
    return of(element, digits, "");
  }

  /**
   * Validates the variants of an element.
   *
   * @throws IllegalArgumentException if the digits do not fit the element
   */
  public static Variants of(Value element, String digits, String moreDigits) {
    if (digits.isEmpty() && moreDigits.isEmpty()) {
      return NONE;
    }
    int parts = partCount(element);
    requireDigits("variants", digits, parts);
    if (!moreDigits.isEmpty()) {
      requireDigits("more_variants", moreDigits, parts);
    }
    return new Variants(digits, moreDigits);
  }

  private static void requireDigits(String field, String digits, int parts) {
    if (digits.length() != parts || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw new IllegalArgumentException(
          field + ": expected one hex digit per part of the element");
    }
  }

  public boolean isEmpty() {
    return digits.isEmpty();
  }

  /** Returns true if any part has a bit. */
  public boolean has(int bit) {
    return IntStream.range(0, digits.length()).anyMatch(part -> (bitsOf(part) & bit) != 0);
  }

  /** Returns the bits of each part, except the given ones. */
  public PrimitiveIterator.OfInt bitsWithout(int cleared) {
    return IntStream.range(0, digits.length())
        .map(part -> bitsOf(part) & ~cleared)
        .iterator();
  }

  /** Returns the bits of the part at an index. */
  public int bitsOf(int part) {
    int more = moreDigits.isEmpty() ? 0 : HexFormat.fromHexDigit(moreDigits.charAt(part));
    return more << 4 | HexFormat.fromHexDigit(digits.charAt(part));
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
