package io.miso.redis.keyspace;

import io.miso.redis.resp.RedisException;

/** Limits the temporary memory of one command, so that a short request cannot exhaust a small heap. */
public final class WorkingMemory {
  private static final int SHARE_OF_HEAP = 4;

  /** The estimated heap usage of a string in addition to its bytes, including its place in lists and maps. */
  private static final int STRING_OVERHEAD = 64;

  private long spareBytes = Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;

  /**
   * Counts copies of a string before they are made.
   *
   * @throws RedisException if the command needs too much memory
   */
  public void reserve(int copies, long bytes) {
    spareBytes -= copies * (bytes + STRING_OVERHEAD);
    if (spareBytes < 0) {
      throw new RedisException("ERR the command would need more than a quarter of the node's heap");
    }
  }
}
