package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.EncodedState;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.StateEncoder;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One version of a replica's state, with its metadata. Immutable to its readers, and thread-safe.
 *
 * <p>The state can be {@link #pack packed} into its encoding. A packed {@link #isSmall() small} state is a <i>record</i>: each reader decodes it, and it stays packed.
 * A larger one is packed only while it is idle, and stays decoded after the next read.
 */
public final class Published implements Encodable {

  /** The {@link Crdt#weight} up to which decoding a state for each operation costs less than keeping its objects on the heap. */
  public static final long MAX_RECORD_WEIGHT = 1_024;

  /** The value of {@link #asOfMs} for a state that has not been compared with the clock, so that all of it is visible. */
  private static final long UNCOMPARED = Long.MIN_VALUE;

  private static final VarHandle STATE = stateHandle();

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
    this.entryCount = state.entryCount();
    this.isSmall = isSmall(state);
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

  private static VarHandle stateHandle() {
    try {
      return MethodHandles.lookup().findVarHandle(Published.class, "state", Object.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Published has no field 'state'", e);
    }
  }

  /** Returns true if a state is a record once it is packed. */
  public static boolean isSmall(Crdt<?> state) {
    return state.weight() <= MAX_RECORD_WEIGHT && StateEncoder.isCompact(state.type());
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

  /** Returns this version with the record of an equal state, if that is one. */
  Published packedLike(Published equal) {
    if (equal.isSmall && equal.stateOrEncoding() instanceof byte[] record) {
      Published packed = new Published(this, record, restored);
      packed.shown = null;
      return packed;
    }
    return this;
  }

  /** Returns false if no purge can be due at the time. It decodes nothing. */
  public boolean mayNeedPurge(long timeMs) {
    // The purge of a map's fields also depends on the peers. A map is never small.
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

  /** Returns the same version for a caller that reads it several times. A record is decoded once, into a copy. */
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
    if (!used) {
      used = true;
    }
    if (!isSmall) {
      unpack();
    }
    return transientState();
  }

  /** Like {@link #state}, for background work. It neither counts as a use, nor unpacks a large state. */
  public Crdt<?> transientState() {
    Object now = stateOrEncoding();
    return now instanceof byte[] packed ? EncodedState.decodeOwn(packed) : (Crdt<?>) now;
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
    if (now instanceof byte[] packed) {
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
    return stateOrEncoding() instanceof byte[];
  }

  /** Replaces the state by its encoding. */
  public void pack() {
    if (stateOrEncoding() instanceof Crdt<?> unpacked) {
      STATE.setRelease(this, StateEncoder.encode(unpacked));
      shown = null;
    }
  }

  /** Keeps the state decoded until the next {@link #pack}. All threads get the same instance. */
  public void unpack() {
    if (stateOrEncoding() instanceof byte[] packed) {
      STATE.compareAndSet(this, packed, EncodedState.decodeOwn(packed));
    }
  }

  /** Returns true if the state was not used since the previous call. */
  public boolean endsUse() {
    boolean was = used;
    used = false;
    return !was;
  }

  /** Returns the {@link Crdt#entryCount} of the state. */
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
