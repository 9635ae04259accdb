package io.miso.app.demo;

import io.miso.app.terminal.UserFailure;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The numbers that the functions add up.
 *
 * @param count the number of integers
 * @param sum their sum, computed directly
 */
record Workload(List<long[]> chunks, int count, long sum) {

  /**
   * Splits numbers into chunks, of which the last may be smaller.
   *
   * @throws UserFailure if a required sum does not fit in 64 bits: that of a chunk, of all chunks,
   *     or of all chunks with one sign, which a counter stores separately
   */
  static Workload of(long[] numbers, int chunkSize) {
    List<long[]> chunks = new ArrayList<>();
    BigInteger positive = BigInteger.ZERO;
    BigInteger negative = BigInteger.ZERO;
    for (int start = 0; start < numbers.length; start += chunkSize) {
      int end = (int) Math.min(numbers.length, (long) start + chunkSize);
      long[] chunk = Arrays.copyOfRange(numbers, start, end);
      BigInteger sum = exactSum(chunk);
      requireFits(sum, "lines " + (start + 1) + " to " + end);
      positive = positive.add(sum.max(BigInteger.ZERO));
      negative = negative.add(sum.min(BigInteger.ZERO));
      chunks.add(chunk);
    }
    requireFits(positive, "all chunks with a positive sum");
    requireFits(negative.negate(), "all chunks with a negative sum");
    return new Workload(List.copyOf(chunks), numbers.length, exactSum(numbers).longValueExact());
  }

  private static BigInteger exactSum(long[] numbers) {
    BigInteger sum = BigInteger.ZERO;
    for (long number : numbers) {
      sum = sum.add(BigInteger.valueOf(number));
    }
    return sum;
  }

  private static void requireFits(BigInteger sum, String what) {
    if (sum.abs().bitLength() > Long.SIZE - 1) {
      throw new UserFailure("the sum of " + what + " is " + sum
          + ", which does not fit in 64 bits; use smaller integers");
    }
  }
}
