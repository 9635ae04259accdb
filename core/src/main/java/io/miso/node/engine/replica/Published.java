package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORMap;
import io.miso.crdt.PagedState;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.page.PageLimits;
import io.miso.node.codec.record.Encodable;
import io.miso.node.operation.UnavailableException;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One version of a replica's state, with its metadata. Immutable to its readers, and thread-safe.
 *
 * <p>Operations compute a {@link DecodedVersion}. A {@linkplain #isSmall() small} state is then kept as a {@link ReplicaRecord}, which each reader decodes.
 */
public abstract sealed class Published implements Encodable permits DecodedVersion, ReplicaRecord {
  /** The {@link Crdt#weight} up to which decoding a state for each operation costs less than keeping its objects on the heap. */
  public static final long MAX_RECORD_WEIGHT = 1_024;

  /** The {@link #asOfMs} of a state that has not been compared with the clock, so that all of it is visible. */
  static final long UNCOMPARED = Long.MIN_VALUE;

  static final int RESTORED = 1;
  static final int LIVE = 2;
  static final int EXPIRES = 4;
  static final int EMPTY_WITH_DEADLINE = 8;
  static final int LOCAL_CHANGES = 16;

  /** The flags that do not follow from the state, and so pass to the next version. */
  private static final int INHERITED = RESTORED | LOCAL_CHANGES;

  Published() {}

  /**
   * Creates a version.
   *
   * @param restored true after the initial fetch from peers
   * @param version counts the changes of the state
   * @param joinedVersion the version after the last change that came from a peer
   * @param replica the id under which this replica writes; null before its first write
   * @param quietAtMs two replication intervals after the last change; peers should have it by then
   */
  public static Published of(
      Crdt<?> state,
      boolean restored,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs) {
    return new DecodedVersion(
        state,
        state,
        UNCOMPARED,
        restored ? RESTORED : 0,
        version,
        joinedVersion,
        replica,
        quietAtMs);
  }

  /** Returns the state of an absent replica. Each call returns a new instance, because it records whether its replica is {@linkplain #endsUse used}. */
  public static Published empty(CrdtType type, boolean restored) {
    return requireNonNull(Empty.BY_TYPE.get(type)).restored(restored);
  }

  /** Copying one of these costs less than measuring an empty state. */
  private static final class Empty {
    private static final Map<CrdtType, Published> BY_TYPE = ofAllTypes();

    private static Map<CrdtType, Published> ofAllTypes() {
      Map<CrdtType, Published> all = new EnumMap<>(CrdtType.class);
      for (CrdtType type : CrdtType.values()) {
        all.put(type, of(type.empty(), false, 0, 0, null, 0));
      }
      return all;
    }
  }

  /** Returns true if a state fits into a record. */
  public static boolean isSmall(Crdt<?> state) {
    return isSmall(state, state.weight());
  }

  static boolean isSmall(Crdt<?> state, long weight) {
    return weight <= MAX_RECORD_WEIGHT
        && !hasExpiringFields(state)
        && (weight <= PageLimits.PAGED_WEIGHT || !PagedState.appliesTo(state));
  }

  /** See {@link #isSmall(Crdt)}. */
  public abstract boolean isSmall();

  /** Such a map keeps a schedule of its fields, which decoding would have to rebuild. */
  private static boolean hasExpiringFields(Crdt<?> state) {
    return state instanceof ORMap map
        && map.expires()
        && (!map.expiringFields().isEmpty()
            || map.deadlines().observed().filter(Crdt::expires).isPresent());
  }

  /** Returns the result of local changes, whose visible part is already known. */
  final Published after(Changes changes, long nextVersion, long nextQuietAtMs) {
    return new DecodedVersion(
        changes.state(),
        changes.visible(),
        changes.nowMs(),
        (flags() & INHERITED) | LOCAL_CHANGES,
        nextVersion,
        joinedVersion(),
        changes.replica(),
        nextQuietAtMs);
  }

  /** Returns the next version after a join, a purge or a new replica id. The parameters are those of {@link #of}. */
  final Published next(
      Crdt<?> nextState,
      long timeMs,
      long nextVersion,
      long nextJoinedVersion,
      @Nullable ReplicaId nextReplica,
      long nextQuietAtMs) {
    Crdt<?> current = nextState.asOf(timeMs);
    return new DecodedVersion(
        current,
        current.at(timeMs),
        timeMs,
        flags() & INHERITED,
        nextVersion,
        nextJoinedVersion,
        nextReplica,
        nextQuietAtMs);
  }

  /** Returns the same state with {@link #shown} computed for the given time, or this instance if that changes nothing. */
  public final Published asOf(long timeMs) {
    return isCurrent(timeMs)
        ? this
        : next(state(), timeMs, version(), joinedVersion(), replica(), quietAtMs());
  }

  /** Like {@link #asOf}, but returns this instance if that needs a lost page. The repair of the page publishes a current version. */
  public final Published asOfIfReadable(long timeMs) {
    try {
      return asOf(timeMs);
    } catch (UnavailableException lostPage) {
      return this;
    }
  }

  /** Returns true if {@link #shown} is correct at the given time. */
  public final boolean isCurrent(long timeMs) {
    return !expires() || (asOfMs() != UNCOMPARED && timeMs >= asOfMs() && timeMs < nextMs());
  }

  /** Returns false if no purge can be due at the time. It decodes nothing. */
  public final boolean mayNeedPurge(long timeMs) {
    // The purge of a map's fields also depends on the peers. Such a map is never small.
    return expires() && !(isSmall() && isCurrent(timeMs));
  }

  /** Returns the state that functions see at a time. */
  public final Crdt<?> at(long timeMs) {
    return asOf(timeMs).shown();
  }

  /** Returns the state that is stored and replicated, including expired data. */
  public abstract Crdt<?> state();

  /** Like {@link #state}, for background work. It neither counts as a use, nor unpacks a large state. */
  public abstract Crdt<?> transientState();

  /** Returns the state without the data that had expired at the time of {@link #asOf}. */
  public abstract Crdt<?> shown();

  /** Returns the same version for a caller that reads it several times. A record is decoded once, into a copy. */
  public abstract Published decoded();

  /** Returns true if reading the state has to decode it. */
  public abstract boolean isPacked();

  /** Replaces the state by its encoding until the next read. */
  public abstract void pack();

  /** Returns true if the state was not used since the previous call. */
  public abstract boolean endsUse();

  /** Returns the {@link PagedState#heapBytes} that a large state had when it was published, and 0 for a small one. */
  public abstract long heapBytes();

  /** Returns true if the state is stored in pages. Loading it then reads only their root. */
  public final boolean isPaged() {
    return weight() > PageLimits.PAGED_WEIGHT
        && !isSmall()
        && !isPacked()
        && PagedState.appliesTo(transientState());
  }

  /** Returns the {@link Crdt#weight} of the state. */
  public abstract long weight();

  /** Returns the start of the period in which the visible part of a state with deadlines does not change. */
  abstract long asOfMs();

  /** Returns the time of the next {@link ExpiryTimer} event, or {@link Deadlines#NEVER}. */
  public abstract long nextMs();

  public abstract long version();

  public abstract long joinedVersion();

  public abstract @Nullable ReplicaId replica();

  public abstract long quietAtMs();

  abstract int flags();

  /** Returns the same state, marked as fetched from peers or as in need of a fetch. */
  public abstract Published restored(boolean fetched);

  public final boolean restored() {
    return (flags() & RESTORED) != 0;
  }

  /** Returns true if this node has changed the replica since it entered memory. */
  public final boolean hasLocalChanges() {
    return (flags() & LOCAL_CHANGES) != 0;
  }

  /** Returns true if the state or one of its fields has or had a deadline. */
  public final boolean expires() {
    return (flags() & EXPIRES) != 0;
  }

  /** Returns true if the state has visible content. */
  public final boolean isLive() {
    return (flags() & LIVE) != 0;
  }

  /** Returns true if the CRDT is empty, but has a deadline that the next write would inherit. */
  public final boolean isEmptyWithDeadline() {
    return (flags() & EMPTY_WITH_DEADLINE) != 0;
  }

  /** Returns true if the state has observed no write. */
  public final boolean isEmpty() {
    return !isLive() && !expires() && transientState().isEmpty();
  }

  /** Returns true if the replica was written and has no visible content. */
  public final boolean isTombstone() {
    return !isLive() && version() > 0;
  }
}
