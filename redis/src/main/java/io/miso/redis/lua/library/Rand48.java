package io.miso.redis.lua.library;

/** The generator of {@code math.random}: POSIX's {@code lrand48}, so a seed gives the same numbers as in Valkey. */
public final class Rand48 {

  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long INCREMENT = 0xB;
  private static final long MASK = (1L << 48) - 1;
  private static final long SEED_SUFFIX = 0x330E;

  private long state;

  /** Creates a generator from 48 random bits. */
  public Rand48(long state) {
    this.state = state & MASK;
  }

  void seed(int seed) {
    state = (Integer.toUnsignedLong(seed) << 16) | SEED_SUFFIX;
  }

  /** Returns a number from 0 up to, but not including, 1. */
  double next() {
    state = (state * MULTIPLIER + INCREMENT) & MASK;
    return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
