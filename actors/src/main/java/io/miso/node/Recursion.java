package io.miso.node;

/**
 * Detects a thread that recurses through completed stages. A callback that starts the next
 * operation does that, and must continue on a fresh stack before its own overflows.
 */
final class Recursion {
  private static final int CALLS_PER_CHECK = 256;
  private static final int DEEP_STACK = 500;
  private static final ThreadLocal<Recursion> OF_THREAD = ThreadLocal.withInitial(Recursion::new);

  /** The calls since the stack was last known to be shallow. */
  private int calls;

  private boolean wasDeep;

  /** True if the next check is skipped. Walking the stack costs about as much as all the calls before it. */
  private boolean expected;

  private Recursion() {}

  static Recursion ofThisThread() {
    return OF_THREAD.get();
  }

  /** Counts a call, and returns true if the caller must not get a completed stage. */
  boolean isDeep() {
    if (calls < CALLS_PER_CHECK) {
      calls++;
      return false;
    }
    wasDeep = expected
        || StackWalker.getInstance()
            .walk(frames -> frames.skip(DEEP_STACK).findAny().isPresent());
    expected = false;
    if (!wasDeep) {
      calls = 0;
    }
    return wasDeep;
  }

  /** Notes that the stack is shallow. If the last callback recursed, the next one that makes as many calls is expected to. */
  void unwound() {
    expected |= wasDeep;
    wasDeep = false;
    calls = 0;
  }
}
