package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one replica that are not in the journal yet. The replica's event loop adds them,
 * and the thread that commits takes them.
 *
 * <p>A small state stands in for its delta, so a change only sets a flag. The deltas of a larger
 * state are collected. Their versions show whether they are all changes since the last commit; if
 * not, the whole state is written.
 */
public final class Unsaved extends CheckpointState {

  /** The {@link Crdt#weight} above which deltas are collected. */
  public static final long MAX_SMALL_WEIGHT = 512;

  /** Two deltas above this weight are joined by the thread that commits, not by the event loop. */
  private static final long MAX_JOINED_ON_LOOP = 32 * 1024;

  /**
   * @param deltas null for a {@link CellBased} type, whose delta is derived from the states at less cost
   * @param latest the state that the deltas lead to
   * @param earlier the large deltas that {@code deltas} does not include; the versions do
   */
  private record Collected(
      @Nullable DeltaSeries deltas,
      Versions versions,
      Published latest,
      @Nullable Collected earlier) {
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

  /**
   * One replica's record in the next journal entry.
   *
   * @param published the replica's durable state after the commit
   * @param delta leads there from the previous durable state; null if the whole state is written
   * @param isNewVersion false if there is nothing to write
   */
  public record Change(Published published, @Nullable Crdt<?> delta, boolean isNewVersion) {}

  // Each replica has an instance, so the atomic fields are not separate objects.
  private static final AtomicIntegerFieldUpdater<Unsaved> QUEUED =
      AtomicIntegerFieldUpdater.newUpdater(Unsaved.class, "queued");
  private static final AtomicReferenceFieldUpdater<Unsaved, Collected> COLLECTED =
      AtomicReferenceFieldUpdater.newUpdater(Unsaved.class, Collected.class, "collected");

  private volatile int queued;
  private volatile @Nullable Collected collected;
  private volatile boolean collects;

  /** The version of the durable state, which would be a cache miss away. Only the thread that commits uses it. */
  long savedVersion;

  /** True once storage has been notified of a change. Only the replica's event loop uses it. */
  private boolean changed;

  final Durability durability;

  Unsaved(Durability durability, Published saved) {
    this.durability = durability;
    this.savedVersion = saved.version();
    this.collects = saved.weight() > MAX_SMALL_WEIGHT;
  }

  /**
   * Notes a published state. Returns true if storage has to be notified.
   *
   * @param delta null if the content is unchanged, or changed by something other than a join
   * @param from the previous version
   */
  boolean add(@Nullable Crdt<?> delta, long from, Published latest) {
    changed = true;
    if (delta == null) {
      if (collected != null && latest.version() != from) {
        collected = null;
      }
    } else if (collects) {
      Versions versions = new Versions(from, latest.version());
      DeltaSeries deltas = delta instanceof CellBased ? null : DeltaSeries.plus(null, delta);
      COLLECTED.accumulateAndGet(
          this, new Collected(deltas, versions, latest, null), Unsaved::join);
    }
    return queued == 0 && QUEUED.compareAndSet(this, 0, 1);
  }

  boolean isQueued() {
    return queued != 0;
  }

  /** Returns true if no commit has ever had to look at this replica. */
  boolean isUnchanged() {
    return !changed;
  }

  /** Takes the changes. A concurrent change is either included, or queues the replica again. */
  Change take(CrdtHandle replica) {
    queued = 0;
    Collected changes = collected == null ? null : COLLECTED.getAndSet(this, null);
    Published latest = replica.published();
    boolean wasCollecting = collects;
    if (wasCollecting != latest.isHeavierThan(MAX_SMALL_WEIGHT)) {
      collects = !wasCollecting;
    }
    if (wasCollecting && changes != null && changes.versions().isKnown()) {
      // The latest state may differ in its fetch status, without a new version.
      Published reached =
          changes.latest().version() == latest.version() ? latest : changes.latest();
      if (changes.versions().from() <= savedVersion && reached.version() > savedVersion) {
        Crdt<?> delta = changes.joined(replica.durable());
        if (2 * delta.weight() < latest.weight()) {
          return new Change(reached, delta, true);
        }
      }
    }
    return new Change(latest, null, latest.version() != savedVersion);
  }

  private static Collected join(@Nullable Collected before, Collected next) {
    if (before == null) {
      return next;
    }
    Versions versions = before.versions().and(next.versions());
    if (before.deltas() == null || next.deltas() == null) {
      return new Collected(null, versions, next.latest(), null);
    }
    return Math.min(before.deltas().weight(), next.deltas().weight()) > MAX_JOINED_ON_LOOP
        ? new Collected(next.deltas(), versions, next.latest(), before)
        : new Collected(
            DeltaSeries.plus(before.deltas(), next.deltas().join()),
            versions,
            next.latest(),
            before.earlier());
  }
}
