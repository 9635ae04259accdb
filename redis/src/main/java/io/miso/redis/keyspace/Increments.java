package io.miso.redis.keyspace;

import io.miso.crdt.Amounts;
import io.miso.crdt.Value;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The arithmetic of {@code INCRBY}, {@code INCRBYFLOAT} and their counterparts for hashes. */
public final class Increments {

  /** Redis computes with x86's {@code long double}, which has this many significant bits. */
  private static final int MANTISSA_BITS = 64;

  private static final BigDecimal OVERFLOW = new BigDecimal(BigInteger.ONE.shiftLeft(16_384));
  private static final BigDecimal SMALLEST = new BigDecimal("1e-4950");
  private static final int DECIMALS = 17;
  private static final int MAX_CHARS = 5 * 1024 - 1;
  private static final BigInteger FIVE = BigInteger.valueOf(5);

  /**
   * The outcome of a floating-point increment.
   *
   * @param amount the exact difference from the earlier value; null if a CRDT cannot add to that value, such as a hexadecimal one
   */
  public record FloatSum(Value result, @Nullable Value amount) {}

  private Increments() {}

  /**
   * Returns a stored integer plus an amount.
   *
   * @param current null counts as 0
   * @param notInteger creates the error for a value that is not an integer
   */
  public static long add(
      @Nullable Value current, long amount, Supplier<RedisException> notInteger) {
    long before = 0;
    if (current instanceof Value.Whole whole) {
      before = whole.value();
    } else if (current != null) {
      before = Numbers.parseLong(Values.bytes(current)).orElseThrow(notInteger);
    }
    long sum = before + amount;
    if (((before ^ sum) & (amount ^ sum)) < 0) {
      throw new RedisException("ERR increment or decrement would overflow");
    }
    return sum;
  }

  /**
   * Returns a stored number plus an amount, rounded as Redis rounds it.
   *
   * @param current null counts as 0
   * @param notFloat creates the error for a value that is not a number
   */
  public static FloatSum addFloat(
      @Nullable Value current, byte[] amount, Supplier<RedisException> notFloat) {
    BigDecimal before = current == null ? BigDecimal.ZERO : parse(Values.bytes(current), notFloat);
    BigDecimal added = parse(amount, RedisException::notFloat);
    BigDecimal sum = before == null || added == null ? OVERFLOW : round(before.add(added));
    if (sum.abs().compareTo(OVERFLOW) >= 0) {
      throw new RedisException("ERR increment would produce NaN or Infinity");
    }
    BigDecimal result = sum.setScale(DECIMALS, RoundingMode.HALF_EVEN);
    BigDecimal exact = current == null ? BigDecimal.ZERO : Amounts.decimal(current);
    return new FloatSum(
        Amounts.of(result), exact == null ? null : Amounts.of(result.subtract(exact)));
  }

  /**
   * Returns true for a finite number, and false for an infinity.
   *
   * @throws RedisException if the text is neither
   */
  public static boolean isFinite(byte[] text) {
    return parse(text, RedisException::notFloat) != null;
  }

  /** Returns null for an infinity. */
  private static @Nullable BigDecimal parse(byte[] text, Supplier<RedisException> notFloat) {
    BigDecimal decimal = text.length > MAX_CHARS ? null : Amounts.decimal(Values.of(text));
    if (decimal == null) {
      double other = text.length > MAX_CHARS ? Double.NaN : Numbers.parseDouble(text);
      if (Double.isNaN(other)) {
        throw notFloat.get();
      }
      return Double.isInfinite(other) ? null : new BigDecimal(other);
    }
    BigDecimal magnitude = decimal.abs();
    if (magnitude.compareTo(OVERFLOW) >= 0
        || (decimal.signum() != 0 && magnitude.compareTo(SMALLEST) < 0)) {
      throw notFloat.get();
    }
    return round(decimal);
  }

  /** Returns the nearest number with a mantissa of {@link #MANTISSA_BITS}; a tie goes to the even one. */
  private static BigDecimal round(BigDecimal number) {
    BigDecimal plain = number.scale() < 0 ? number.setScale(0) : number;
    BigInteger numerator = plain.unscaledValue();
    if (numerator.signum() == 0 || (plain.scale() == 0 && numerator.bitLength() < MANTISSA_BITS)) {
      return plain;
    }
    BigInteger denominator = BigInteger.TEN.pow(plain.scale());
    BigInteger magnitude = numerator.abs();
    int exponent = magnitude.bitLength() - denominator.bitLength();
    if (magnitude.shiftRight(exponent).compareTo(denominator) >= 0) {
      exponent++;
    }
    int shift = MANTISSA_BITS - exponent;
    BigInteger mantissa = new BigDecimal(numerator.shiftLeft(Math.max(0, shift)))
        .divide(
            new BigDecimal(denominator.shiftLeft(Math.max(0, -shift))), 0, RoundingMode.HALF_EVEN)
        .toBigInteger();
    return shift <= 0
        ? new BigDecimal(mantissa.shiftLeft(-shift))
        : new BigDecimal(mantissa.multiply(FIVE.pow(shift)), shift);
  }
}
