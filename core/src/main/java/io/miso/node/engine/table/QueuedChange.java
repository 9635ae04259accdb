package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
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

  /** A commit, as the event loops see it. Thread-safe. */
  public interface Commit {

    /** Returns false once changes belong to the next commit. */
    boolean isOpen();
  }

  /**
   * @param deltas null for a large {@link CellBased} state, whose delta is derived from the states at less cost
   * @param latest the state that the deltas lead to
   * @param earlier the large deltas that {@code deltas} does not include; the versions do
   */
  private record Collected(
      @Nullable DeltaSeries deltas,
      Versions versions,
      Published latest,
      @Nullable Collected earlier) {

    static Collected of(Crdt<?> delta, long from, Published latest) {
      return new Collected(
          delta instanceof CellBased && !latest.isSmall() ? null : DeltaSeries.plus(null, delta),
          new Versions(from, latest.version()),
          latest,
          null);
    }

    Collected and(Collected next) {
      Versions both = versions.and(next.versions);
      if (deltas == null || next.deltas == null) {
        return new Collected(null, both, next.latest, null);
      }
      return Math.min(deltas.weight(), next.deltas.weight()) > MAX_JOINED_ON_LOOP
          ? new Collected(next.deltas, both, next.latest, this)
          : new Collected(DeltaSeries.plus(deltas, next.deltas.join()), both, next.latest, earlier);
    }

    boolean leadsFromTo(long fromVersion, long toVersion) {
      return versions.isKnown() && versions.from() <= fromVersion && versions.to() == toVersion;
    }

    Crdt<?> joined(Published durable) {
      if (deltas == null) {
        return ((CellBased) latest.state()).changesSince(durable.transientState());
      }
      Crdt<?> all = deltas.join();
      for (Collected each = earlier; each != null; each = each.earlier) {
        all = Crdt.join(requireNonNull(each.deltas).join(), all);
      }
      return all;
    }
  }

  private final CrdtHandle replica;
  private final boolean collects;
  private Published latest;
  private @Nullable Collected collected;
  private @Nullable Commit commit;
  private @Nullable Crdt<?> takenDelta;
  private boolean isNewVersion;

  QueuedChange(CrdtHandle replica, @Nullable Crdt<?> delta, Published previous, Published latest) {
    this.replica = replica;
    this.collects = previous.weight() > MAX_WEIGHT_WITHOUT_DELTAS;
    this.latest = latest;
    add(delta, previous.version(), latest);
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
    if (delta != null && collects) {
      Collected before = collected;
      Collected added = Collected.of(delta, from, next);
      collected = before == null ? added : before.and(added);
    }
    latest = next;
  }

  public CrdtHandle replica() {
    return replica;
  }

  public Published latest() {
    return latest;
  }

  /**
   * Works out what the closed commit has to write. All earlier commits must be on disk. Storage calls {@link CrdtHandle#saved} once this one is.
   *
   * @param hasRecentState true if the journal's young half has a state of the replica. Otherwise a small state is written whole, which spares it a checkpoint.
   */
  public void take(boolean hasRecentState) {
    Collected changes;
    synchronized (replica) {
      assert !isOpen() : "an open commit takes the changes of " + replica.key();
      changes = collected;
    }
    Published saved = replica.durable();
    isNewVersion = latest.version() != saved.version();
    if (isNewVersion
        && changes != null
        && (hasRecentState || !latest.isSmall())
        && changes.leadsFromTo(saved.version(), latest.version())) {
      Crdt<?> joined = changes.joined(saved);
      takenDelta = 2 * joined.weight() < latest.weight() ? joined : null;
    }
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
