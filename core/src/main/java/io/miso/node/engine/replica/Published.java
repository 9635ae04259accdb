package io.miso.node.engine.replica;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORMap;
import io.miso.crdt.ReplicaId;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.NodeIndexes;
import io.miso.node.codec.record.PackedState;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One version of a replica's state, with its metadata. Immutable to its readers, and thread-safe.
 *
 * <p>The state can be {@link #pack packed} into its encoding. Each reader decodes a packed {@link #isSmall() small} state, and it stays packed.
 * A larger one is packed only while it is idle, and stays decoded after the next read.
 */
public final class Published implements Encodable {

  /** The {@link Crdt#weight} up to which decoding a state for each operation costs less than keeping its objects on the heap. */
  public static final long MAX_RECORD_WEIGHT = 1_024;

  /** The value of {@link #asOfMs} for a state that has not been compared with the clock, so that all of it is visible. */
  private static final long UNCOMPARED = Long.MIN_VALUE;

  private static final VarHandle STATE = stateHandle();

  // The flags in a record.
  private static final int RESTORED = 1;
  private static final int LIVE = 2;
  private static final int EXPIRES = 4;
  private static final int EMPTY_WITH_DEADLINE = 8;
  private static final int LOCAL_CHANGES = 16;
  private static final int JOINED = 32;
  private static final int HAS_WRITER = 64;

  /** The only bit of a record that changes; see {@link #used}. */
  private static final int USED = 128;

  private final boolean restored;
  private final boolean live;
  private final boolean expires;
  private final boolean isEmptyWithDeadline;
  private final boolean isSmall;
  private final boolean hasLocalChanges;
  private final int weight;
  private final int entryCount;
  private final long version;
  private final long joinedVersion;
  private final @Nullable ReplicaId replica;
  private final long quietAtMs;

  // The period in which the visible part of a state with deadlines does not change.
  private final long asOfMs;
  private final long nextMs;

  /** The state or its encoding. Accessed through {@link #STATE}, because a volatile field would cost each write a fence. */
  @SuppressWarnings("UnusedVariable")
  private Object state;

  /** The visible part of a decoded state with deadlines, or null until it is computed. Watches compare it by identity. */
  private @Nullable Crdt<?> shown;

  /** True if the state was read since {@link #endsUse}. A lost update only evicts the state too early. */
  private boolean used;

  /** The record of which this is a view; null if there is none. Its flag then replaces {@link #used}. */
  private byte @Nullable [] record;

  private int flagsIndex;

  /**
   * Creates a version.
   *
   * @param restored true after the initial fetch from peers
   * @param version counts the changes of the state
   * @param joinedVersion the version after the last change that came from a peer
   * @param replica the id under which this replica writes; null before its first write
   * @param quietAtMs two replication intervals after the last change; peers should have it by then
   */
  public Published(
      Crdt<?> state,
      boolean restored,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs) {
    this(state, state, UNCOMPARED, restored, false, version, joinedVersion, replica, quietAtMs);
  }

  private Published(
      Crdt<?> state,
      Crdt<?> visible,
      long asOfMs,
      boolean restored,
      boolean hasLocalChanges,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs) {
    this.state = state;
    this.expires = state.expires();
    this.shown = expires ? visible : null;
    this.live = visible.isLive();
    this.isEmptyWithDeadline = !live && expires && visible.isEmptyWithDeadline();
    this.weight = (int) Math.min(Integer.MAX_VALUE, state.weight());
    this.isSmall = isSmall(state);
    this.entryCount = isSmall ? 0 : state.entryCount();
    this.hasLocalChanges = hasLocalChanges;
    this.asOfMs = asOfMs;
    this.nextMs = expires ? ExpiryTimer.nextMs(state, asOfMs) : Deadlines.NEVER;
    this.restored = restored;
    this.version = version;
    this.joinedVersion = joinedVersion;
    this.replica = replica;
    this.quietAtMs = quietAtMs;
  }

  /** @param state the other version's state, or its encoding */
  private Published(Published other, Object state, boolean restored) {
    this.state = state;
    this.expires = other.expires;
    this.shown = other.shown;
    this.live = other.live;
    this.isEmptyWithDeadline = other.isEmptyWithDeadline;
    this.weight = other.weight;
    this.entryCount = other.entryCount;
    this.isSmall = other.isSmall;
    this.hasLocalChanges = other.hasLocalChanges;
    this.asOfMs = other.asOfMs;
    this.nextMs = other.nextMs;
    this.restored = restored;
    this.version = other.version;
    this.joinedVersion = other.joinedVersion;
    this.replica = other.replica;
    this.quietAtMs = other.quietAtMs;
  }

  private Published(byte[] record, int start) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(record, start, record.length - start);
    int flags = in.readRawByte();
    this.record = record;
    this.flagsIndex = start;
    this.restored = (flags & RESTORED) != 0;
    this.live = (flags & LIVE) != 0;
    this.expires = (flags & EXPIRES) != 0;
    this.isEmptyWithDeadline = (flags & EMPTY_WITH_DEADLINE) != 0;
    this.hasLocalChanges = (flags & LOCAL_CHANGES) != 0;
    this.isSmall = true;
    this.weight = in.readRawVarint32();
    this.entryCount = 0;
    this.version = Versions.first(in.readRawVarint64()) + in.readRawVarint64();
    this.joinedVersion = (flags & JOINED) == 0 ? 0 : version - in.readRawVarint64();
    this.quietAtMs = in.readRawVarint64();
    this.asOfMs = expires ? in.readRawVarint64() : UNCOMPARED;
    this.nextMs = expires ? asOfMs + in.readRawVarint64() : Deadlines.NEVER;
    NodeId writer = (flags & HAS_WRITER) == 0 ? null : NodeIndexes.OF_PROCESS.read(in);
    this.replica =
        writer == null ? null : new ReplicaId(writer.high(), writer.low(), in.readRawVarint64());
    this.state = new PackedState(record, start + in.getTotalBytesRead());
  }

  /** Returns a view of the version that {@link #appendTo} has written at an index of a record. */
  public static Published ofRecord(byte[] record, int start) {
    try {
      return new Published(record, start);
    } catch (IOException e) {
      throw new AssertionError("cannot read a record that this node encoded", e);
    }
  }

  /** Ends a record with this version of a {@linkplain #isSmall() small} state. */
  public void appendTo(RecordBuffer out) {
    assert isSmall : "a large state is not a record";
    out.putByte((restored ? RESTORED : 0)
        | (live ? LIVE : 0)
        | (expires ? EXPIRES : 0)
        | (isEmptyWithDeadline ? EMPTY_WITH_DEADLINE : 0)
        | (hasLocalChanges ? LOCAL_CHANGES : 0)
        | (joinedVersion == 0 ? 0 : JOINED)
        | (replica == null ? 0 : HAS_WRITER)
        | (isUsed() ? USED : 0));
    long range = Versions.rangeOf(version);
    out.putVarint(weight).putVarint(range).putVarint(version - Versions.first(range));
    if (joinedVersion != 0) {
      out.putVarint(version - joinedVersion);
    }
    out.putVarint(quietAtMs);
    if (expires) {
      out.putVarint(asOfMs).putVarint(nextMs - asOfMs);
    }
    if (replica != null) {
      NodeIndexes.OF_PROCESS.write(out, new NodeId(replica.nodeHigh(), replica.nodeLow()));
      out.putVarint(replica.birth());
    }
    Object now = stateOrEncoding();
    (now instanceof PackedState packed ? packed : PackedState.of((Crdt<?>) now)).appendTo(out);
  }

  /** Returns true if this is the other instance, or a view of the same record. */
  @SuppressWarnings(
      "ReferenceEquality") // an equal version in another instance only costs a decoding
  public boolean isSameAs(@Nullable Published other) {
    return this == other || (record != null && other != null && record == other.record);
  }

  /** Returns true if {@link #ofRecord} has created this instance from the given array. */
  public boolean isViewOf(byte[] bytes) {
    return record == bytes;
  }

  private static VarHandle stateHandle() {
    try {
      return MethodHandles.lookup().findVarHandle(Published.class, "state", Object.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Published has no field 'state'", e);
    }
  }

  /** Returns true if a state is kept packed, and can be part of a record. */
  public static boolean isSmall(Crdt<?> state) {
    return state.weight() <= MAX_RECORD_WEIGHT && !hasExpiringFields(state);
  }

  /** Such a map keeps a schedule of its fields, which decoding would have to rebuild. */
  private static boolean hasExpiringFields(Crdt<?> state) {
    return state instanceof ORMap map
        && map.expires()
        && (!map.expiringFields().isEmpty()
            || map.deadlines().observed().filter(Crdt::expires).isPresent());
  }

  /** Returns the state of an absent replica. */
  public static Published empty(CrdtType type, boolean restored) {
    return new Published(type.empty(), restored, 0, 0, null, 0);
  }

  /** Returns the result of local changes, whose visible part is already known. */
  Published after(Changes changes, long nextVersion, long nextQuietAtMs) {
    return new Published(
        changes.state(),
        changes.visible(),
        changes.nowMs(),
        restored,
        true,
        nextVersion,
        joinedVersion,
        changes.replica(),
        nextQuietAtMs);
  }

  /** Returns the next version after a join, a purge or a new replica id. The parameters are those of the constructor. */
  Published next(
      Crdt<?> nextState,
      long timeMs,
      long nextVersion,
      long nextJoinedVersion,
      @Nullable ReplicaId nextReplica,
      long nextQuietAtMs) {
    Crdt<?> current = nextState.asOf(timeMs);
    return new Published(
        current,
        current.at(timeMs),
        timeMs,
        restored,
        hasLocalChanges,
        nextVersion,
        nextJoinedVersion,
        nextReplica,
        nextQuietAtMs);
  }

  /** Returns this version with the encoding of an equal state, if that is small and packed. */
  Published packedLike(Published equal) {
    if (equal.isSmall && equal.stateOrEncoding() instanceof PackedState encoding) {
      Published packed = new Published(this, encoding, restored);
      packed.shown = null;
      return packed;
    }
    return this;
  }

  /** Returns false if no purge can be due at the time. It decodes nothing. */
  public boolean mayNeedPurge(long timeMs) {
    // The purge of a map's fields also depends on the peers. Such a map is never small.
    return expires && !(isSmall && isCurrent(timeMs));
  }

  /** Returns true if this node has changed the replica since it entered memory. */
  public boolean hasLocalChanges() {
    return hasLocalChanges;
  }

  /** Returns the same state, marked as fetched from peers or as in need of a fetch. */
  public Published restored(boolean fetched) {
    return new Published(this, stateOrEncoding(), fetched);
  }

  /** Returns the same version for a caller that reads it several times. A small packed state is decoded once, into a copy. */
  public Published decoded() {
    return isSmall && isPacked() ? new Published(this, state(), restored) : this;
  }

  /** Returns true if {@link #shown} is correct at the given time. */
  public boolean isCurrent(long timeMs) {
    return !expires || (asOfMs != UNCOMPARED && timeMs >= asOfMs && timeMs < nextMs);
  }

  /** Returns the same state with {@link #shown} computed for the given time, or this instance if that changes nothing. */
  public Published asOf(long timeMs) {
    if (isCurrent(timeMs)) {
      return this;
    }
    Crdt<?> looked = state().asOf(timeMs);
    return new Published(
        looked,
        looked.at(timeMs),
        timeMs,
        restored,
        hasLocalChanges,
        version,
        joinedVersion,
        replica,
        quietAtMs);
  }

  /** Returns the state that is stored and replicated, including expired data. */
  public Crdt<?> state() {
    if (!isUsed()) {
      setUsed(true);
    }
    if (!isSmall) {
      unpack();
    }
    return transientState();
  }

  /** Like {@link #state}, for background work. It neither counts as a use, nor unpacks a large state. */
  public Crdt<?> transientState() {
    Object now = stateOrEncoding();
    return now instanceof PackedState packed ? packed.decode() : (Crdt<?>) now;
  }

  /** Returns the state without the data that had expired at the time of {@link #asOf}. */
  public Crdt<?> shown() {
    Crdt<?> all = state();
    if (!expires) {
      return all;
    }
    Crdt<?> known = shown;
    if (known == null) {
      known = all.at(asOfMs);
      if (!isPacked()) {
        shown = known;
      }
    }
    return known;
  }

  /** Returns the state that functions see at a time. */
  public Crdt<?> at(long timeMs) {
    return asOf(timeMs).shown();
  }

  @Override
  public void writeTo(RecordBuffer out, StateEncoder encoder) {
    Object now = stateOrEncoding();
    if (now instanceof PackedState packed) {
      encoder.copy(out, packed);
    } else {
      encoder.write(out, (Crdt<?>) now);
    }
  }

  private Object stateOrEncoding() {
    return STATE.getAcquire(this);
  }

  /** See {@link #isSmall(Crdt)}. */
  public boolean isSmall() {
    return isSmall;
  }

  /** Returns true if reading the state has to decode it. */
  public boolean isPacked() {
    return stateOrEncoding() instanceof PackedState;
  }

  /** Replaces the state by its encoding. */
  public void pack() {
    if (stateOrEncoding() instanceof Crdt<?> unpacked) {
      STATE.setRelease(this, PackedState.of(unpacked));
      shown = null;
    }
  }

  /** Keeps the state decoded until the next {@link #pack}. All threads get the same instance. */
  public void unpack() {
    if (stateOrEncoding() instanceof PackedState packed) {
      STATE.compareAndSet(this, packed, packed.decode());
    }
  }

  /** Returns true if the state was not used since the previous call. */
  public boolean endsUse() {
    boolean was = isUsed();
    setUsed(false);
    return !was;
  }

  private boolean isUsed() {
    return record == null ? used : (record[flagsIndex] & USED) != 0;
  }

  private void setUsed(boolean isUsed) {
    if (record == null) {
      used = isUsed;
    } else {
      record[flagsIndex] = (byte) ((record[flagsIndex] & ~USED) | (isUsed ? USED : 0));
    }
  }

  /** Returns the {@link Crdt#entryCount} of a large state, and 0 for a small one. */
  public int entryCount() {
    return entryCount;
  }

  /** Returns the {@link Crdt#weight} of the state, up to 2 GiB. */
  public long weight() {
    return weight;
  }

  /** Returns true if the state or one of its fields has or had a deadline. */
  public boolean expires() {
    return expires;
  }

  /** Returns the time of the next {@link ExpiryTimer} event, or {@link Deadlines#NEVER}. */
  public long nextMs() {
    return nextMs;
  }

  public boolean restored() {
    return restored;
  }

  public long version() {
    return version;
  }

  public long joinedVersion() {
    return joinedVersion;
  }

  public @Nullable ReplicaId replica() {
    return replica;
  }

  public long quietAtMs() {
    return quietAtMs;
  }

  /** Returns true if the state has visible content. */
  public boolean isLive() {
    return live;
  }

  /** Returns true if the CRDT is empty, but has a deadline that the next write would inherit. */
  public boolean isEmptyWithDeadline() {
    return isEmptyWithDeadline;
  }

  /** Returns true if the state has observed no write. */
  public boolean isEmpty() {
    return !live && !expires && transientState().isEmpty();
  }

  /** Returns true if the replica was written and has no visible content. */
  public boolean isTombstone() {
    return version > 0 && !live;
  }
}
