package io.miso.node.engine.replica;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A state of a copy, and how it came about: immutable, and thread-safe. While nobody uses the state it may be {@link #pack packed}, in a fraction of the memory; who asks for
 * it has it unpacked.
 */
public final class Published {
  private static final VarHandle STATE = stateHandle();

  private final boolean restored;
  private final boolean live;
  private final long version;
  private final long joinedVersion;
  private final @Nullable ReplicaId replica;
  private final long quietAtMs;

  /** Null if the state has no deadlines. */
  private final @Nullable Expiring expiring;

  /** The state, or its bytes. Reached by {@link #STATE}: were it volatile, each change would pay for a fence in the constructor. */
  @SuppressWarnings("UnusedVariable")
  private Object state;

  /** Whether somebody asked for the state since {@link #endsUse}; who misses a change of this asks for a state that is packed too early. */
  private boolean used;

  /**
   * A state.
   *
   * @param restored whether peers were asked for what they hold
   * @param version counts the changes of the state
   * @param joinedVersion the version after the last change that came from a peer
   * @param replica under which this copy writes; null before its first write
   * @param quietAtMs two intervals after the last change: from then on a peer without it lacks it
   */
  public Published(
      Crdt<?> state,
      boolean restored,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs) {
    this(
        state,
        restored,
        version,
        joinedVersion,
        replica,
        quietAtMs,
        state.expires() ? Expiring.unknown(state) : null);
  }

  private Published(
      Crdt<?> state,
      boolean restored,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs,
      @Nullable Expiring expiring) {
    this.state = state;
    this.expiring = expiring;
    this.live = expiring == null ? state.isLive() : expiring.shown(state).isLive();
    this.restored = restored;
    this.version = version;
    this.joinedVersion = joinedVersion;
    this.replica = replica;
    this.quietAtMs = quietAtMs;
  }

  private static VarHandle stateHandle() {
    try {
      return MethodHandles.lookup().findVarHandle(Published.class, "state", Object.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Published has no field 'state'", e);
    }
  }

  /** Returns the result of local changes, whose visible part is already known. */
  Published after(Changes changes, long nextVersion, long nextQuietAtMs) {
    Crdt<?> changed = changes.state();
    Expiring visible = null;
    if (changed.expires()) {
      visible = new Expiring(changes.nowMs(), ExpiryTimer.nextMs(changed, changes.nowMs()));
      visible.shown = changes.visible();
    }
    return new Published(
        changed, restored, nextVersion, joinedVersion, changes.replica(), nextQuietAtMs, visible);
  }

  /** Nothing heard of. */
  public static Published empty(CrdtType type, boolean restored) {
    return new Published(type.empty(), restored, 0, 0, null, 0);
  }

  /** Returns the same state, marked as fetched from peers or as in need of a fetch. */
  public Published restored(boolean fetched) {
    return new Published(this, fetched);
  }

  private Published(Published other, boolean restored) {
    this.state = STATE.getAcquire(other);
    this.expiring = other.expiring;
    this.live = other.live;
    this.restored = restored;
    this.version = other.version;
    this.joinedVersion = other.joinedVersion;
    this.replica = other.replica;
    this.quietAtMs = other.quietAtMs;
  }

  /** Returns true if {@link #shown} is correct at the given time. */
  public boolean isCurrent(long timeMs) {
    return expiring == null || expiring.isAt(timeMs);
  }

  /** Returns the approximate encoded size in bytes. Does not count as a use of the state. */
  public long weight() {
    Object now = STATE.getAcquire(this);
    return now instanceof byte[] packed ? packed.length : ((Crdt<?>) now).weight();
  }

  /** Returns the same state with {@link #shown} computed for the given time, or this instance if that changes nothing. */
  public Published asOf(long timeMs) {
    if (expiring == null || expiring.isAt(timeMs)) {
      return this;
    }
    Crdt<?> looked = state().asOf(timeMs);
    return new Published(
        looked,
        restored,
        version,
        joinedVersion,
        replica,
        quietAtMs,
        new Expiring(timeMs, ExpiryTimer.nextMs(looked, timeMs)));
  }

  /** Returns the state that is stored and replicated, including expired data. */
  public Crdt<?> state() {
    if (!used) {
      used = true;
    }
    Object now = STATE.getAcquire(this);
    return now instanceof byte[] packed ? unpack(packed) : (Crdt<?>) now;
  }

  /** Returns the state without the data that had expired at the time of {@link #asOf}. */
  public Crdt<?> shown() {
    return expiring == null ? state() : expiring.shown(state());
  }

  /** What functions see at a time. */
  public Crdt<?> at(long timeMs) {
    return asOf(timeMs).shown();
  }

  /** Returns true if the state or one of its fields has or had a deadline. */
  public boolean expires() {
    return expiring != null;
  }

  /** Returns the time of the next {@link ExpiryTimer} event, or {@link Deadlines#NEVER}. */
  public long nextMs() {
    return expiring == null ? Deadlines.NEVER : expiring.nextMs;
  }

  private Crdt<?> unpack(byte[] packed) {
    try {
      Crdt<?> unpacked = StateCodec.decode(CrdtState.parseFrom(packed));
      STATE.setRelease(this, unpacked);
      return unpacked;
    } catch (InvalidProtocolBufferException | MalformedStateException e) {
      throw new AssertionError("cannot decode a state that this node encoded", e);
    }
  }

  /** Whether nobody asked for the state since this was called last, and it is not packed. */
  public boolean endsUse() {
    boolean was = used;
    used = false;
    return !was && !isPacked();
  }

  /** Whether the state is kept as bytes, so that asking for it takes time. */
  public boolean isPacked() {
    return STATE.getAcquire(this) instanceof byte[];
  }

  /** Keeps the state as bytes until somebody asks for it. */
  public void pack() {
    if (STATE.getAcquire(this) instanceof Crdt<?> unpacked) {
      if (expiring != null) {
        expiring.shown = null;
      }
      STATE.setRelease(this, StateCodec.encode(unpacked).toByteArray());
    }
  }

  /** The visible part of a state with deadlines, and the period in which it is valid. */
  private static final class Expiring {
    private final long asOfMs;
    private final long nextMs;

    /** Cached, because watches detect changes by identity; null until it is computed. */
    private volatile @Nullable Crdt<?> shown;

    private Expiring(long asOfMs, long nextMs) {
      this.asOfMs = asOfMs;
      this.nextMs = nextMs;
    }

    /** For a state that has not been compared with the clock yet, so all of it is visible. */
    private static Expiring unknown(Crdt<?> state) {
      Expiring expiring = new Expiring(Long.MIN_VALUE, ExpiryTimer.nextMs(state, Long.MIN_VALUE));
      expiring.shown = state;
      return expiring;
    }

    private boolean isAt(long timeMs) {
      return asOfMs != Long.MIN_VALUE && timeMs >= asOfMs && timeMs < nextMs;
    }

    private Crdt<?> shown(Crdt<?> state) {
      Crdt<?> known = shown;
      if (known == null) {
        known = state.at(asOfMs);
        shown = known;
      }
      return known;
    }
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

  /** Whether there is more than what a deletion left. */
  public boolean isLive() {
    return live;
  }

  /** Returns true if the CRDT is empty, but has a deadline that the next write would inherit. */
  public boolean isEmptyWithDeadline() {
    return !live && expiring != null && shown().isEmptyWithDeadline();
  }

  /** Whether a deletion left all there is. */
  public boolean isTombstone() {
    return version > 0 && !live;
  }
}
