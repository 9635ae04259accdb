package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the changes of one replica to commits. The replica's event loop adds them, and the thread
 * that commits takes them.
 *
 * <p>Invariant: a commit has a prefix of each loop's history. A change never goes into a commit that
 * was closed before the change began, even if that commit has not read the replica yet.
 */
public final class Unsaved extends CheckpointState {
  /** The {@link Crdt#weight} above which deltas are collected. A smaller state stands in for its delta. */
  public static final long MAX_SMALL_WEIGHT = 512;

  /**
   * One replica's record in the next journal entry.
   *
   * @param published the replica's durable state after the commit
   * @param delta leads there from the previous durable state; null if the whole state is written
   * @param isNewVersion false if there is nothing to write
   */
  public record Change(
      CrdtHandle replica, Published published, @Nullable Crdt<?> delta, boolean isNewVersion) {}

  // Each replica has an instance, so the atomic field is not a separate object.
  private static final AtomicReferenceFieldUpdater<Unsaved, QueuedChange> QUEUED =
      AtomicReferenceFieldUpdater.newUpdater(Unsaved.class, QueuedChange.class, "queued");

  /** The replica's part of its latest commit, until that is on disk. */
  private volatile @Nullable QueuedChange queued;

  private volatile boolean collects;

  /** The version of the durable state, which would be a cache miss away. Only the thread that commits uses it. */
  long savedVersion;

  Unsaved(Published saved) {
    this.savedVersion = saved.version();
    this.collects = saved.weight() > MAX_SMALL_WEIGHT;
  }

  /**
   * Adds a published state to the open commit.
   *
   * @param delta null if the content is unchanged, or changed by something other than a join
   * @param from the previous version
   */
  void add(CrdtHandle replica, @Nullable Crdt<?> delta, long from, Published latest) {
    Crdt<?> collected = collects ? delta : null;
    QueuedChange current = queued;
    if (current != null && current.isOpen()) {
      current.add(collected, from, latest);
      // A commit that closed meanwhile may miss this change. It has a prefix either way.
      if (current.isOpen()) {
        return;
      }
    }
    QueuedChange next = new QueuedChange(replica, collected, from, latest);
    queued = next;
    replica.durability().changed(next);
  }

  boolean isQueued() {
    QueuedChange current = queued;
    return current != null && current.isOpen();
  }

  /** Returns true if every commit with a change of the replica is on disk. */
  boolean isSettled() {
    return queued == null;
  }

  /** Adapts to the size of the state that a commit has taken. */
  void taken(Published latest) {
    boolean isLarge = latest.weight() > MAX_SMALL_WEIGHT;
    if (collects != isLarge) {
      collects = isLarge;
    }
  }

  /** Releases the part whose commit is on disk. The replica may become a record from then on. */
  void saved(Published latest) {
    savedVersion = latest.version();
    QueuedChange part = queued;
    if (part != null && part.isTaken) {
      QUEUED.compareAndSet(this, part, null);
    }
  }
}
