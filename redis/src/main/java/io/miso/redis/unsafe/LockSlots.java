package io.miso.redis.unsafe;

/**
 * Tells locks from other keys that are created conditionally. A lock is acquired, and then deleted or acquired again. A cache or a counter is read or incremented before or in
 * between, and a session is not deleted by two nodes that have both created it. A key whose slot is taken by another key is forgotten.
 */
final class LockSlots {
  private static final int SLOTS = 4096;

  private final long[] hashes = new long[SLOTS];
  private final boolean[] isAcquired = new boolean[SLOTS];

  /** Notes that a key was used as data. */
  void used(long hash) {
    hashes[slot(hash)] = hash;
    isAcquired[slot(hash)] = false;
  }

  void acquired(long hash) {
    if (hashes[slot(hash)] != hash) {
      hashes[slot(hash)] = hash;
      isAcquired[slot(hash)] = true;
    }
  }

  /** Returns true if a key was acquired, and never used as data. */
  boolean isLock(long hash) {
    return hashes[slot(hash)] == hash && isAcquired[slot(hash)];
  }

  private static int slot(long hash) {
    return (int) hash & (SLOTS - 1);
  }
}
