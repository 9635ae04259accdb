package io.miso.redis.keyspace;

import io.miso.node.settings.ClientMemory;
import io.miso.redis.resp.RedisException;

/** Limits the temporary memory of one command, so that a short request cannot exhaust a small heap. */
public final class WorkingMemory {
  private static final int SHARE_OF_HEAP = 4;

  /** The estimated heap usage of a string in addition to its bytes, including its place in lists and maps. */
  private static final int STRING_OVERHEAD = 64;

  /** The estimated heap usage of the objects that a command makes from one argument, such as a key and its part of the reply. */
  private static final int ARGUMENT_BYTES = 256;

  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;

  /** The maximum number of arguments of a command. */
  public static final long MAX_ARGUMENTS = MAX_BYTES / ARGUMENT_BYTES;

  private final ClientMemory clients;
  private long usedBytes;

  /** Creates a limit that disregards the memory of other clients. */
  public WorkingMemory() {
    this(new ClientMemory());
  }

  public WorkingMemory(ClientMemory clients) {
    this.clients = clients;
  }

  /** Returns how many of a command's arguments fit into the heap now. */
  public long fittingArguments(int count) {
    return clients.available(Math.min(count, MAX_ARGUMENTS) * ARGUMENT_BYTES) / ARGUMENT_BYTES;
  }

  /**
   * Counts copies of a string before they are made.
   *
   * @throws RedisException if the command needs too much memory
   */
  public void reserve(int copies, long bytes) {
    usedBytes += copies * (bytes + STRING_OVERHEAD);
    if (usedBytes > MAX_BYTES) {
      throw new RedisException("ERR the command would need more than a quarter of the node's heap");
    }
    if (clients.available(usedBytes) < usedBytes) {
      throw new RedisException("OOM " + ClientMemory.EXHAUSTED);
    }
  }
}
