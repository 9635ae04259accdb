package io.miso.node.engine.table;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.DeltaSeries;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * How a replica's checkpoint relates to the journal. Storage keeps this with each replica, because a
 * lookup per change would cost more than the change. Only the thread that commits uses it, apart
 * from {@link #loaded}, {@link #isCurrent} and {@link #release}.
 */
public sealed class CheckpointState permits Unsaved {
  // The flags in a record.
  private static final int DIRTY = 1;
  private static final int REPLACED = 2;
  private static final int EXISTS = 4;
  private static final int INDEXED = 8;
  private static final int PLAIN = 16;
  private static final int DUE = 32;
  private static final int REPAIRED = 64;
  /** The oldest journal entry that recovery needs; 0 if the checkpoint includes all of them. */
  private long neededEntry;

  private long lastEntry;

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

  /** Writes this state as part of a record, relative to the replica's number and version. The next checkpoint then has the whole state. */
  final void writeTo(RecordBuffer out, long number, long version) {
    out.putByte((isDirty() ? DIRTY : 0)
        | (replaced || deltas != null ? REPLACED : 0)
        | (exists ? EXISTS : 0)
        | (indexedVersion == version ? INDEXED : 0)
        | (plainDigest == 0 ? 0 : PLAIN)
        | (indexedDueMs == Deadlines.NEVER || !exists ? 0 : DUE)
        | (repairEpoch == 0 ? 0 : REPAIRED));
    if (isDirty()) {
      out.putSigned(number - neededEntry).putSigned(number - lastEntry);
    }
    if (plainDigest != 0) {
      out.putFixed(plainDigest);
    }
    if (indexedDueMs != Deadlines.NEVER && exists) {
      out.putVarint(indexedDueMs);
    }
    if (repairEpoch != 0) {
      out.putVarint(repairEpoch);
    }
  }

  /** Reads the result of {@link #writeTo} into a new instance. */
  final void read(CodedInputStream in, long number, long version) throws IOException {
    int flags = in.readRawByte();
    if ((flags & DIRTY) != 0) {
      neededEntry = number - in.readSInt64();
      lastEntry = number - in.readSInt64();
    } else {
      lastEntry = number;
    }
    replaced = (flags & REPLACED) != 0;
    exists = (flags & EXISTS) != 0;
    indexedVersion = (flags & INDEXED) == 0 ? 0 : version;
    plainDigest = (flags & PLAIN) == 0 ? 0 : in.readRawLittleEndian64();
    indexedDueMs = (flags & DUE) == 0 ? Deadlines.NEVER : in.readRawVarint64();
    repairEpoch = (flags & REPAIRED) == 0 ? 0 : in.readRawVarint32();
  }

  /** Reads only the {@link #neededEntry} from the result of {@link #writeTo}. */
  static long readNeededEntry(CodedInputStream in, long number) throws IOException {
    return (in.readRawByte() & DIRTY) == 0 ? 0 : number - in.readSInt64();
  }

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
}
