package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.replica.Published;
import org.jspecify.annotations.Nullable;

/**
 * How a replica's checkpoint relates to the journal. Storage keeps this with each replica, because a
 * lookup per change would cost more than the change. Only the thread that commits uses it, apart
 * from {@link #loaded}, {@link #isCurrent} and {@link #release}.
 */
public abstract class CheckpointState {
  /** The oldest journal entry that recovery needs; 0 if the checkpoint includes all of them. */
  private long neededEntry;

  private long lastEntry;

  /** The position in storage's list of the replicas that need journal entries. */
  private int dirtyIndex;

  /** The deltas since the checkpoint. */
  private @Nullable DeltaSeries deltas;

  /** True if the changes since the checkpoint are not known as a delta. */
  private boolean replaced;

  private boolean exists;

  /** The digest of the checkpoint if {@link #plainDigest} can tell it; otherwise 0. */
  private long plainDigest;

  private volatile boolean released;

  /** The version of the checkpoint if it is indexed and not being written; otherwise 0. */
  private volatile long indexedVersion;

  private long indexedDueMs;

  /** Counts the repairs of the store before the checkpoint was last read or written. */
  private int repairEpoch;

  CheckpointState() {}

  /**
   * Notes that the replica was read from its checkpoint. Call this before the replica changes.
   *
   * @param version the replica's version if the checkpoint is indexed; otherwise 0
   * @param digest see {@link #plainDigest}
   */
  public final void loaded(long version, long dueMs, int epoch, long digest) {
    plainDigest = digest;
    repairEpoch = epoch;
    exists = true;
    indexedDueMs = dueMs;
    indexedVersion = version;
  }

  /** Notes a journal record with the whole state, which makes earlier records unnecessary. */
  public final void journaledState(long entry) {
    neededEntry = entry;
    lastEntry = entry;
    replaced = true;
    deltas = null;
  }

  /**
   * Notes a journal record with a delta.
   *
   * @param change null if the next checkpoint is to have the whole state
   */
  public final void journaledDelta(long entry, @Nullable Crdt<?> change) {
    neededEntry = neededEntry == 0 ? entry : neededEntry;
    lastEntry = entry;
    replaced |= change == null;
    deltas = change == null || replaced ? null : DeltaSeries.plus(deltas, change);
  }

  /** Forgets the deltas if they weigh more than a limit, so that the next checkpoint has the whole state. */
  public final void dropDeltasAbove(long weight) {
    if (deltas != null && deltas.weight() > weight) {
      replaced = true;
      deltas = null;
    }
  }

  /** Notes that a new checkpoint is about to be written. */
  public final void beginCheckpoint() {
    indexedVersion = 0;
    plainDigest = 0;
    exists = true;
  }

  /** Notes that a checkpoint of the durable state is on disk. The parameters are those of {@link #loaded}. */
  public final void checkpointed(long version, long dueMs, int epoch, long digest) {
    neededEntry = 0;
    deltas = null;
    replaced = false;
    loaded(version, dueMs, epoch, digest);
  }

  /** Returns true if an indexed checkpoint has this state. */
  public final boolean isCurrent(Published durable) {
    long version = indexedVersion;
    return version != 0
        && version == durable.version()
        && indexedDueMs == Math.max(0, durable.nextMs());
  }

  /** Notes that the replica was evicted or dropped, so that it must not be checkpointed again. */
  public final void release() {
    released = true;
  }

  public final boolean isReleased() {
    return released;
  }

  public final int repairEpoch() {
    return repairEpoch;
  }

  /** Returns the digest of the checkpoint if that is indexed, has no parts, and is the only one of its name. Otherwise returns 0. */
  public final long plainDigest() {
    return plainDigest;
  }

  /** Returns the next expiry time in the checkpoint. */
  public final long dueMs() {
    return indexedDueMs;
  }

  /** Returns false if the replica has no checkpoint, and no write of one was attempted. */
  public final boolean exists() {
    return exists;
  }

  /** Returns true if the journal has changes that the checkpoint lacks. */
  public final boolean isDirty() {
    return neededEntry != 0;
  }

  public final long neededEntry() {
    return neededEntry;
  }

  public final long lastEntry() {
    return lastEntry;
  }

  /** Returns the changes since the checkpoint, or null if they are not known as a delta. */
  public final @Nullable Crdt<?> delta(Crdt<?> empty) {
    return replaced ? null : deltas == null ? empty : deltas.join();
  }

  public final int dirtyIndex() {
    return dirtyIndex;
  }

  public final void setDirtyIndex(int index) {
    dirtyIndex = index;
  }
}
