package io.miso.node.engine.loop;

/** Counts operations per period of about a second. The period and the count share one int, because every replica has one. */
public final class Usage {
  private static final int PERIOD_SHIFT = 10;
  private static final int COUNT_BITS = 20;
  private static final int MAX_COUNT = (1 << COUNT_BITS) - 1;
  private static final int PERIOD_MASK = (1 << (Integer.SIZE - COUNT_BITS)) - 1;

  /** An actor is idle if it had no operation in this many periods. */
  private static final int IDLE_PERIODS = 3;

  private Usage() {}

  /** Returns the usage after further operations. */
  public static int plus(int usage, int operations, long steadyMs) {
    int period = period(steadyMs);
    int before = usage >>> COUNT_BITS == period ? count(usage) : 0;
    return (period << COUNT_BITS) | Math.min(MAX_COUNT, before + operations);
  }

  /** Returns the number of operations in the latest period that had any. */
  public static int count(int usage) {
    return usage & MAX_COUNT;
  }

  public static boolean isIdle(int usage, long steadyMs) {
    return ((period(steadyMs) - (usage >>> COUNT_BITS)) & PERIOD_MASK) >= IDLE_PERIODS;
  }

  private static int period(long steadyMs) {
    return (int) (steadyMs >> PERIOD_SHIFT) & PERIOD_MASK;
  }
}
