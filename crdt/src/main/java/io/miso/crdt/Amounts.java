package io.miso.crdt;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Exact arithmetic on values, so that the order of additions cannot change a sum. A number is a finite number value, or a string with a
 * decimal number. A result is a {@link Value.Whole} if possible, and otherwise a decimal string without an exponent.
 */
public final class Amounts {

  static final Value ZERO = Value.of(0);

  /** Enough for any 80-bit floating-point number. The limit bounds the cost of an addition. */
  private static final int MAX_DIGITS = 5_200;

  /** A sum of numbers can be this much longer than each of them. */
  private static final int CARRY_DIGITS = 100;

  private static final int MAX_LONG_DIGITS = 19;

  private Amounts() {}

  /** Returns true if an increment can be added to the value. */
  public static boolean isNumber(Value value) {
    return value instanceof Value.Whole || decimal(value, MAX_DIGITS) != null;
  }

  /** Returns the exact value of a number, or null if the value is not a number. */
  public static @Nullable BigDecimal decimal(Value value) {
    return decimal(value, MAX_DIGITS);
  }

  /** Returns the canonical value of a number. */
  public static Value of(BigDecimal number) {
    BigDecimal plain = number.stripTrailingZeros();
    return plain.scale() <= 0
            && plain.precision() - plain.scale() <= MAX_LONG_DIGITS
            && plain.toBigInteger().bitLength() < Long.SIZE
        ? Value.of(plain.longValue())
        : Value.of(plain.toPlainString());
  }

  /** Returns true if the value can be the total of a run. */
  static boolean isTotal(Value value) {
    return value instanceof Value.Whole
        || (value instanceof Value.Text && decimal(value, MAX_DIGITS + CARRY_DIGITS) != null);
  }

  static Value add(Value one, Value other) {
    if (one instanceof Value.Whole left && other instanceof Value.Whole right) {
      long sum = left.value() + right.value();
      if (((left.value() ^ sum) & (right.value() ^ sum)) >= 0) {
        return Value.of(sum);
      }
    }
    return of(exact(one).add(exact(other)));
  }

  static Value subtract(Value one, Value other) {
    if (one instanceof Value.Whole left && other instanceof Value.Whole right) {
      long difference = left.value() - right.value();
      if (((left.value() ^ right.value()) & (left.value() ^ difference)) >= 0) {
        return Value.of(difference);
      }
    }
    return of(exact(one).subtract(exact(other)));
  }

  /** The value must be a number or a total. */
  static BigDecimal exact(Value value) {
    BigDecimal number = decimal(value, MAX_DIGITS + 2 * CARRY_DIGITS);
    if (number == null) {
      throw new IllegalArgumentException("not a number: " + value);
    }
    return number;
  }

  private static @Nullable BigDecimal decimal(Value value, int maxDigits) {
    if (value instanceof Value.Whole whole) {
      return BigDecimal.valueOf(whole.value());
    }
    if (value instanceof Value.Real real) {
      return Double.isFinite(real.value()) ? new BigDecimal(real.value()) : null;
    }
    if (!(value instanceof Value.Text text) || !mayBeDecimal(text.value(), maxDigits)) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text.value());
      return number.scale() <= maxDigits && (long) number.precision() - number.scale() <= maxDigits
          ? number
          : null;
    } catch (NumberFormatException notDecimal) {
      return null;
    }
  }

  /** {@link BigDecimal} would also accept the digits of other scripts. */
  private static boolean mayBeDecimal(String text, int maxDigits) {
    if (text.isEmpty() || text.length() > 2 * maxDigits + 2) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      if ("0123456789+-.eE".indexOf(text.charAt(i)) < 0) {
        return false;
      }
    }
    return true;
  }
}
