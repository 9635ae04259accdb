package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageLimits;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one replica in one commit: its last state, and the deltas if that state is large.
 * Their versions show whether they are all changes since the previous commit; if not, the whole
 * state is written. The replica's event loop adds changes under the handle's monitor. After {@link #take}, the instance belongs to the thread that commits.
 */
public final class QueuedChange {
  /** The {@link Crdt#weight} up to which storage counts a replica, but not its bytes. */
  public static final long MAX_SMALL_WEIGHT = 512;

  /** The weight above which deltas are collected. A lighter state costs recovery less than a delta would. */
  private static final long MAX_WEIGHT_WITHOUT_DELTAS = 320;

  /** Two deltas above this weight are joined by the thread that commits, not by the event loop. */
  private static final long MAX_JOINED_ON_LOOP = 32 * 1024;

  /** A state replaces a delta of half its weight, unless that repeats more than this. */
  private static final long MAX_REPEATED_WEIGHT = 1 << 20;

  /** A commit, as the event loops see it. Thread-safe. */
  public interface Commit {

    /** Returns false once changes belong to the next commit. */
    boolean isOpen();
  }

  /**
   *
   * @param earlier the large deltas that {@code deltas} does not include; the versions do
   */
  private record Collected(
      DeltaSeries deltas, Versions versions, @Nullable Collected earlier) {
    Collected plus(Crdt<?> delta, Versions next) {
      return Math.min(deltas.weight(), delta.weight()) > MAX_JOINED_ON_LOOP
          ? new Collected(DeltaSeries.plus(null, delta), versions.and(next), this)
          : new Collected(DeltaSeries.plus(deltas, delta), versions.and(next), earlier);
    }

    boolean leadsFromTo(long fromVersion, long toVersion) {
      return versions.isKnown() && versions.from() <= fromVersion && versions.to() == toVersion;
    }

    Crdt<?> joined() {
      DeltaSeries all = deltas;
      for (Collected each = earlier; each != null; each = each.earlier) {
        all = DeltaSeries.plus(all, each.deltas.join());
      }
      return all.join();
    }
  }

  private final CrdtHandle replica;
  private final CrdtKey key;

  // These describe the version that the changes replace, which is the durable one when their commit
  // begins. Reading them from the replica would cost the thread that commits several cache misses.
  private final long savedVersion;
  private final long savedWeight;
  private final boolean wasLive;

  private Published latest;
  private @Nullable Collected collected;
  private @Nullable Commit commit;
  private @Nullable Crdt<?> takenDelta;
  private boolean isNewVersion;
  private boolean needsCheckpoint;

  QueuedChange(
      CrdtHandle replica,
      CrdtKey key,
      @Nullable Crdt<?> delta,
      Published previous,
      Published latest) {
    this.replica = replica;
    this.key = key;
    this.savedVersion = previous.version();
    this.savedWeight = previous.weight();
    this.wasLive = previous.isLive();
    this.latest = latest;
    add(delta, savedVersion, latest);
  }

  /** Assigns the changes to a commit. {@link Durability#changed} calls this. */
  public void assignTo(Commit open) {
    commit = open;
  }

  boolean isOpen() {
    return commit != null && commit.isOpen();
  }

  /** @param delta null if the content is unchanged, or changed by something other than a join */
  void add(@Nullable Crdt<?> delta, long from, Published next) {
    if (delta != null && savedWeight > MAX_WEIGHT_WITHOUT_DELTAS) {
      Collected before = collected;
      Versions versions = new Versions(from, next.version());
      collected = before == null
          ? new Collected(DeltaSeries.plus(null, delta), versions, null)
          : before.plus(delta, versions);
    }
    latest = next;
  }

  public CrdtHandle replica() {
    return replica;
  }

  public CrdtKey key() {
    return key;
  }

  /** Returns the weight of the state before the changes. */
  public long savedWeight() {
    return savedWeight;
  }

  /** Returns true if the replica had content before the changes. */
  public boolean wasLive() {
    return wasLive;
  }

  public Published latest() {
    return latest;
  }

  /**
   * Works out what the closed commit has to write. All earlier commits must be on disk. Storage calls {@link CrdtHandle#saved} once this one is.
   *
   * @param hasRecentState tests whether the journal's young half has a state of the replica. Otherwise a small state is written whole, which spares it a checkpoint.
   */
  public void take(Predicate<CrdtHandle> hasRecentState) {
    Collected changes;
    synchronized (replica) {
      assert !isOpen() : "an open commit takes the changes of " + key;
      changes = collected;
    }
    assert replica.durable().version() == savedVersion && replica.durable().isLive() == wasLive
        : "an earlier commit of " + key + " is missing";
    isNewVersion = latest.version() != savedVersion;
    if (isNewVersion
        && changes != null
        && (!latest.isSmall() || hasRecentState.test(replica))
        && changes.leadsFromTo(savedVersion, latest.version())) {
      Crdt<?> joined = changes.joined();
      long savedBytes = latest.weight() - joined.weight();
      takenDelta = savedBytes > Math.min(joined.weight(), MAX_REPEATED_WEIGHT) ? joined : null;
    } else if (isNewVersion && savedWeight > PageLimits.PAGED_WEIGHT && latest.isPaged()) {
      takenDelta = deltaFromDurable();
      needsCheckpoint = takenDelta == null;
    }
  }

  private @Nullable Crdt<?> deltaFromDurable() {
    try {
      return PagedState.deltaBetween(replica.durable().transientState(), latest.transientState());
    } catch (DamagedReplicaException lostPage) {
      return null; // A checkpoint writes only the new pages.
    }
  }

  /** Like {@link #take}, for a replica whose earlier records the same commit discards. */
  public void takeWhole() {
    synchronized (replica) {
      assert !isOpen() : "an open commit takes the changes of " + key;
      isNewVersion = latest.version() != savedVersion;
    }
  }

  /** Returns true if a paged state has changed in a way that no delta describes, as in the purge of a writer. It may be too large for the journal. */
  public boolean needsCheckpoint() {
    return needsCheckpoint;
  }

  /** Returns the delta from the durable state to the {@link #latest}; null if the whole state is written. */
  public @Nullable Crdt<?> delta() {
    return takenDelta;
  }

  /** Returns false if there is nothing to write. */
  public boolean isNewVersion() {
    return isNewVersion;
  }
}
