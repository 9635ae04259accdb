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
 * state is written. Only the replica's event loop adds changes.
 */
public final class QueuedChange {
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
  private volatile Published latest;
  private volatile @Nullable Collected collected;
  private @Nullable Commit commit;

  /** Only the thread that commits uses this. */
  boolean isTaken;

  QueuedChange(CrdtHandle replica, @Nullable Crdt<?> delta, long from, Published latest) {
    this.replica = replica;
    this.latest = latest;
    if (delta != null) {
      this.collected = Collected.of(delta, from, latest);
    }
  }

  /** Assigns the changes to a commit. {@link Durability#changed} calls this. */
  public void assignTo(Commit open) {
    commit = open;
  }

  boolean isOpen() {
    return commit != null && commit.isOpen();
  }

  /** @param delta null if it is not collected */
  void add(@Nullable Crdt<?> delta, long from, Published next) {
    if (delta != null) {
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

  /** Returns what the closed commit has to write. Storage calls {@link CrdtHandle#saved} once that is on disk. */
  public Unsaved.Change take() {
    assert !isOpen() : "an open commit takes the changes of " + replica.key();
    Unsaved unsaved = replica.unsaved();
    Collected changes = collected;
    Published last = latest;
    isTaken = true;
    unsaved.taken(last);
    boolean isNewVersion = last.version() != unsaved.savedVersion;
    if (isNewVersion
        && changes != null
        && changes.leadsFromTo(unsaved.savedVersion, last.version())) {
      Crdt<?> delta = changes.joined(replica.durable());
      if (2 * delta.weight() < last.weight()) {
        return new Unsaved.Change(replica, last, delta, true);
      }
    }
    return new Unsaved.Change(replica, last, null, isNewVersion);
  }
}
