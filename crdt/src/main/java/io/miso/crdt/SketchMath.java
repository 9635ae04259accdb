package io.miso.crdt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The hash function and the estimator of a {@link HyperLogLog}. Both must stay those of Redis, so that sketches can be exchanged with it. The
 * estimator is the improved raw estimator of Ertl 2017, "New cardinality estimation algorithms for HyperLogLog sketches".
 */
final class SketchMath {

  /** The low bits of a hash select a register. */
  static final int INDEX_BITS = 14;

  private static final int VALUE_BITS = Long.SIZE - INDEX_BITS;
  private static final long SEED = 0xadc83b19L;
  private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
  private static final int SHIFT = 47;

  /** 1 / (2 ln 2). */
  private static final double ALPHA = 0.7213475204444817;

  private SketchMath() {}

  /** Computes MurmurHash64A, which hash4j does not have. */
  static long hash(byte[] element) {
    ByteBuffer bytes = ByteBuffer.wrap(element).order(ByteOrder.LITTLE_ENDIAN);
    long hash = SEED ^ (element.length * MULTIPLIER);
    while (bytes.remaining() >= Long.BYTES) {
      hash = (hash ^ (fold(bytes.getLong() * MULTIPLIER) * MULTIPLIER)) * MULTIPLIER;
    }
    if (bytes.hasRemaining()) {
      for (int shift = 0; bytes.hasRemaining(); shift += Byte.SIZE) {
        hash ^= Byte.toUnsignedLong(bytes.get()) << shift;
      }
      hash *= MULTIPLIER;
    }
    return fold(fold(hash) * MULTIPLIER);
  }

  private static long fold(long bits) {
    return bits ^ (bits >>> SHIFT);
  }

  /** Returns the register that a hash selects. */
  static int index(long hash) {
    return (int) hash & ((1 << INDEX_BITS) - 1);
  }

  /** Returns the value that a hash gives its register, from 1 to 51. */
  static int value(long hash) {
    return Math.min(Long.numberOfTrailingZeros(hash >>> INDEX_BITS), VALUE_BITS) + 1;
  }

  static long estimate(byte[] registers) {
    int[] histogram = new int[RegisterBlock.MAX_VALUE + 1];
    for (byte value : registers) {
      histogram[value]++;
    }
    double size = registers.length;
    double denominator = size * tau(1 - histogram[VALUE_BITS + 1] / size);
    for (int value = VALUE_BITS; value > 0; value--) {
      denominator = (denominator + histogram[value]) / 2;
    }
    denominator += size * sigma(histogram[0] / size);
    return Math.round(ALPHA * size * size / denominator);
  }

  /** Computes the correction for the fraction of registers that are 0. */
  private static double sigma(double fraction) {
    if (fraction == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double sum = fraction;
    double power = fraction;
    for (double weight = 1, previous = -1; sum != previous; weight *= 2) {
      previous = sum;
      power *= power;
      sum += power * weight;
    }
    return sum;
  }

  /** Computes the correction for saturated registers from the fraction of the others. */
  private static double tau(double fraction) {
    double sum = 1 - fraction;
    double root = fraction;
    for (double weight = 0.5, previous = -1; sum != previous; weight /= 2) {
      previous = sum;
      root = Math.sqrt(root);
      sum -= (1 - root) * (1 - root) * weight;
    }
    return sum / 3;
  }
}
