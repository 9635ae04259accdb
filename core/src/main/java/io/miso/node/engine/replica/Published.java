package io.miso.node.engine.replica;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.node.codec.record.EncodedState;
import io.miso.node.codec.record.StateEncoder;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One version of a replica's state, with its metadata. Immutable to its readers, and thread-safe.
 * An idle state can be {@link #pack packed} into its encoding, which the next reader decodes.
 */
public sealed class Published
    permits Additions, Assignments, PeerAdditions, FlatCounter, FlatRegister {

  /** The metadata that changes from one version to the next; see the constructor of {@link Published}. */
  record Succession(
      long version, long joinedVersion, @Nullable ReplicaId replica, long quietAtMs) {}

  private static final VarHandle STATE = handle("state", Object.class);
  private static final VarHandle INCOMPLETE = handle("incomplete", boolean.class);

  private final boolean restored;
  private final boolean live;
  private final long version;
  private final long joinedVersion;
  private final @Nullable ReplicaId replica;
  private final long quietAtMs;

  /** Null if the state has no deadlines. */
  private final @Nullable Expiring expiring;

  /** The state or its encoding; while {@link #incomplete}, those of an earlier version. Accessed through {@link #STATE}, because a volatile field would cost each write a fence. */
  @SuppressWarnings("UnusedVariable")
  private Object state;

  /** True if the state was read since {@link #endsUse}. A lost update only packs the state too early. */
  private boolean used;

  /** False if {@link #state} is known to need no {@link #complete}. Accessed through {@link #INCOMPLETE}. */
  @SuppressWarnings("UnusedVariable")
  private boolean incomplete;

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

  /**
   * Creates the version after a local write, without reading the state. {@link #complete} builds it later. Both versions are live and have no deadlines.
   *
   * @param base the state to complete; null for the one that {@code before} holds
   */
  Published(Published before, @Nullable Crdt<?> base, long quietAtMs) {
    this(before, base, before.joinedVersion, quietAtMs);
  }

  /** Like the constructor above, for a change that may have come from a peer. */
  Published(Published before, @Nullable Crdt<?> base, long joinedVersion, long quietAtMs) {
    this.state = base == null ? (Object) STATE.getAcquire(before) : base;
    this.incomplete = true;
    this.expiring = null;
    this.live = true;
    this.restored = before.restored;
    this.version = before.version + 1;
    this.joinedVersion = joinedVersion;
    this.replica = before.replica;
    this.quietAtMs = quietAtMs;
  }

  /** Creates a live version without deadlines. {@link #complete} builds its state from the base. */
  Published(Published before, Crdt<?> base, Succession next) {
    this.state = base;
    this.incomplete = true;
    this.expiring = null;
    this.live = true;
    this.restored = before.restored;
    this.version = next.version();
    this.joinedVersion = next.joinedVersion();
    this.replica = next.replica();
    this.quietAtMs = next.quietAtMs();
  }

  private static VarHandle handle(String field, Class<?> type) {
    try {
      return MethodHandles.lookup().findVarHandle(Published.class, field, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Published has no field '" + field + "'", e);
    }
  }

  /** Returns the result of local changes, whose visible part is already known. */
  Published after(Changes changes, long nextVersion, long nextQuietAtMs) {
    Crdt<?> changed = changes.state();
    Succession next = new Succession(nextVersion, joinedVersion, changes.replica(), nextQuietAtMs);
    Published flat = changed instanceof CountingRegister register
        ? FlatRegister.of(this, register, next)
        : FlatCounter.of(this, changed, next);
    if (flat != null) {
      return flat;
    }
    Expiring visible = null;
    if (changed.expires()) {
      visible = new Expiring(changes.nowMs(), ExpiryTimer.nextMs(changed, changes.nowMs()));
      visible.shown = changes.visible();
    }
    return new Published(
        changed, restored, nextVersion, joinedVersion, changes.replica(), nextQuietAtMs, visible);
  }

  /** Returns the result of joining a peer's state. */
  Published afterJoin(Crdt<?> joined, Succession next) {
    Published flat = FlatCounter.of(this, joined, next);
    return flat != null
        ? flat
        : new Published(
            joined,
            restored,
            next.version(),
            next.joinedVersion(),
            next.replica(),
            next.quietAtMs());
  }

  /** Returns the state of an absent replica. */
  public static Published empty(CrdtType type, boolean restored) {
    return new Published(type.empty(), restored, 0, 0, null, 0);
  }

  /** Returns the same state, marked as fetched from peers or as in need of a fetch. */
  public Published restored(boolean fetched) {
    return new Published(this, fetched);
  }

  private Published(Published other, boolean restored) {
    this.state = other.completed();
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

  /** Returns true if the weight is above the limit. A run of additions can often answer without reading the state. */
  public boolean isHeavierThan(long limit) {
    boolean isSmallRun = this instanceof CounterRun || this instanceof PeerAdditions;
    return !(isSmallRun && limit >= Additions.MAX_WEIGHT) && weight() > limit;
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
    markUsed();
    Object now = completed();
    return now instanceof byte[] packed ? unpack(packed) : (Crdt<?>) now;
  }

  /**
   * Like {@link #state}, for a reader that needs the state only briefly. A state that has to be built or decoded is
   * not kept, so the garbage collector need not copy it.
   */
  public Crdt<?> transientState() {
    boolean needsCompletion = isIncomplete();
    Object now = STATE.getAcquire(this);
    Crdt<?> base = now instanceof byte[] packed ? decode(packed) : (Crdt<?>) now;
    return needsCompletion ? complete(base) : base;
  }

  /** Like {@link #state}, but does not keep a state that it has to build. A packed state is still decoded only once. */
  public Crdt<?> unretainedState() {
    return isIncomplete() ? transientState() : state();
  }

  /** Returns the complete state or its encoding. All threads get the same instance, because watches compare states by identity. */
  private Object completed() {
    if (!isIncomplete()) {
      return STATE.getAcquire(this);
    }
    Object now = STATE.getAcquire(this);
    STATE.compareAndSet(
        this, now, complete(now instanceof byte[] packed ? decode(packed) : (Crdt<?>) now));
    INCOMPLETE.setRelease(this, false);
    return STATE.getAcquire(this);
  }

  /** Returns true if no reader has built the state yet. */
  public final boolean isIncomplete() {
    return (boolean) INCOMPLETE.getAcquire(this);
  }

  /** Returns the state of this version, given that of an earlier version in the same run, or of this one. */
  Crdt<?> complete(Crdt<?> base) {
    return base;
  }

  /** Returns the state without the data that had expired at the time of {@link #asOf}. */
  public Crdt<?> shown() {
    return expiring == null ? state() : expiring.shown(state());
  }

  /** Returns the state that functions see at a time. */
  public Crdt<?> at(long timeMs) {
    return asOf(timeMs).shown();
  }

  /** Like {@link #at}, for a reader that needs the state only briefly and does not compare it by identity. */
  public Crdt<?> peek(long timeMs) {
    return at(timeMs);
  }

  /** Loads the value that the next reader needs into the CPU's cache, if the state has not been built. The result has no meaning. */
  public long prefetchValue() {
    return 0;
  }

  final void markUsed() {
    if (!used) {
      used = true;
    }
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
    Crdt<?> unpacked = decode(packed);
    STATE.setRelease(this, unpacked);
    return unpacked;
  }

  private static Crdt<?> decode(byte[] packed) {
    try {
      return EncodedState.decode(packed);
    } catch (IOException e) {
      throw new AssertionError("cannot decode a state that this node encoded", e);
    }
  }

  /** Returns true if the state is not packed and was not used since the previous call. */
  public boolean endsUse() {
    boolean was = used;
    used = false;
    return !was && !isPacked();
  }

  /** Returns true if reading the state has to decode it. */
  public boolean isPacked() {
    return !isIncomplete() && STATE.getAcquire(this) instanceof byte[];
  }

  /** Returns true if {@link #pack} would save memory. */
  public boolean isWorthPacking() {
    return !isPacked();
  }

  /** Replaces the state by its encoding until the next read. */
  public void pack() {
    if (completed() instanceof Crdt<?> unpacked) {
      if (expiring != null) {
        expiring.shown = null;
      }
      STATE.setRelease(this, StateEncoder.encode(unpacked));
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

  /** Returns the writer whose next change this version expects, for prefetching. */
  public @Nullable ReplicaId likelyWriter() {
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
    return !live && expiring != null && shown().isEmptyWithDeadline();
  }

  /** Returns true if the replica was written and has no visible content. */
  public boolean isTombstone() {
    return version > 0 && !live;
  }
}
