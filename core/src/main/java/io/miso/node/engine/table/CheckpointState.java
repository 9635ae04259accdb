package io.miso.node.engine.table;

import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;

/**
 * The bookkeeping of storage for one replica. It is the base class of {@link CrdtHandle}, because millions of replicas can afford neither another
 * object nor a lookup per change. Any thread reads it; changes hold the handle's monitor.
 */
public abstract class CheckpointState extends Named {
  /** The {@link #dirtyIndex} of a replica whose checkpoint includes the whole journal. */
  public static final int CLEAN = -1;

  private static final int EXISTS = 1;

  /** The checkpoint is indexed, has the durable version, and is not being written. */
  private static final int CURRENT = 2;

  private static final int PLAIN = 4;
  private static final int RELEASED = 8;
  private static final int EPOCH_SHIFT = 4;
  private static final int EPOCH_MASK = 0xFFF;
  private static final int DUE_SHIFT = 16;

  /** Stands for all later times, which are thousands of years away. */
  private static final long MAX_DUE_MS = -1L >>> DUE_SHIFT;

  /** The flags, the low bits of the repair epoch, and the next expiry time in the checkpoint. */
  private volatile long checkpoint;

  private int dirtyIndex = CLEAN;

  CheckpointState(int hash) {
    super(hash);
  }

  /**
   * Notes that the durable state was read from a checkpoint, or written to one.
   *
   * @param isPlain see {@link #hasPlainCheckpoint}
   * @param repairEpoch counts the repairs of the store so far
   */
  public final synchronized void checkpointed(
      boolean isIndexed, boolean isPlain, long dueMs, int repairEpoch) {
    boolean isExact = dueMs < MAX_DUE_MS || dueMs == Deadlines.NEVER;
    checkpoint = clamp(dueMs) << DUE_SHIFT
        | (long) (repairEpoch & EPOCH_MASK) << EPOCH_SHIFT
        | (checkpoint & RELEASED)
        | EXISTS
        | (isIndexed ? CURRENT : 0)
        | (isPlain && isExact ? PLAIN : 0);
  }

  private static long clamp(long dueMs) {
    return Math.max(0, Math.min(MAX_DUE_MS, dueMs));
  }

  /** Notes that a new checkpoint is about to be written. */
  public final synchronized void beginCheckpoint() {
    checkpoint = (checkpoint & RELEASED) | EXISTS;
  }

  /** Notes that a later version is about to become the durable one. */
  final synchronized void outdateCheckpoint() {
    if ((checkpoint & CURRENT) != 0) {
      checkpoint &= ~CURRENT;
    }
  }

  /** Notes that the replica was evicted or dropped, so that it must not be checkpointed again. */
  public final synchronized void release() {
    checkpoint |= RELEASED;
  }

  public final boolean isReleased() {
    return (checkpoint & RELEASED) != 0;
  }

  /** Returns false if the replica has no checkpoint, and no write of one was attempted. */
  public final boolean mayHaveCheckpoint() {
    return (checkpoint & EXISTS) != 0;
  }

  /** Returns true if the checkpoint is indexed, has content and no parts, and is the only one of its name. */
  public final boolean hasPlainCheckpoint() {
    return (checkpoint & PLAIN) != 0;
  }

  /** Returns the next expiry time in a {@linkplain #hasPlainCheckpoint plain} checkpoint. */
  public final long checkpointDueMs() {
    long dueMs = checkpoint >>> DUE_SHIFT;
    return dueMs == MAX_DUE_MS ? Deadlines.NEVER : dueMs;
  }

  /** Returns true if the checkpoint was last read or written in a repair epoch. */
  public final boolean isCheckpointOf(int repairEpoch) {
    return (checkpoint >>> EPOCH_SHIFT & EPOCH_MASK) == (repairEpoch & EPOCH_MASK);
  }

  /** Returns true if an indexed checkpoint has the durable state. */
  public final synchronized boolean hasCurrentCheckpoint() {
    return (checkpoint & CURRENT) != 0
        && checkpoint >>> DUE_SHIFT == clamp(durable().nextMs());
  }

  /** Returns the latest state on disk, the only one that peers may see. */
  public abstract Published durable();

  /** Returns the position in storage's list of the replicas that need journal entries. Only the thread that commits uses it. */
  public final int dirtyIndex() {
    return dirtyIndex;
  }

  public final void setDirtyIndex(int index) {
    dirtyIndex = index;
  }
}
