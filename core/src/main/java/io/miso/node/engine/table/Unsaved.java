package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What of one copy is not on disk yet. The copy's actor adds to it, and the storage takes it, from another thread.
 *
 * <p>A small state is written as a whole. Of a large one what changed is gathered, so that an element costs no more in a set of a million
 * than in a small one. Versions tell whether what was gathered is all that changed since the last commit; where it is not, the whole state is written.
 */
public final class Unsaved {

  /** Whose {@link Crdt#weight} is beyond, is large. */
  private static final long LARGE = 16 * 1024;

  /** @param latest the state that the delta leads to */
  private record Gathered(Crdt<?> delta, Versions versions, Published latest) {}

  // There is one of these for each copy, so the atomic fields are no objects of their own.
  private static final AtomicIntegerFieldUpdater<Unsaved> NOTED =
      AtomicIntegerFieldUpdater.newUpdater(Unsaved.class, "noted");
  private static final AtomicReferenceFieldUpdater<Unsaved, Gathered> GATHERED =
      AtomicReferenceFieldUpdater.newUpdater(Unsaved.class, Gathered.class, "gathered");

  private volatile int noted;

  @SuppressWarnings("UnusedVariable") // read by its updater
  private volatile @Nullable Gathered gathered;

  private volatile boolean gathers;

  final Durability durability;

  Unsaved(Durability durability) {
    this.durability = durability;
  }

  /** A state was published that differs by a delta, or by none; answers whether the storage is to be told. */
  boolean add(@Nullable Crdt<?> delta, long from, Published latest) {
    if (gathers && delta != null) {
      Versions versions = new Versions(from, latest.version());
      GATHERED.accumulateAndGet(this, new Gathered(delta, versions, latest), Unsaved::and);
    }
    return note();
  }

  /** What was taken could not be written: the whole state is to be taken next. */
  void lost() {
    gathers = false;
    gathered = null;
  }

  /**
   * Takes it. Whatever is published meanwhile is taken now, or noted for the next time.
   *
   * @param saved the version that is on disk
   */
  ToSave take(long saved, Supplier<Published> copy) {
    noted = 0;
    Gathered changes = GATHERED.getAndSet(this, null);
    Published latest = copy.get();
    boolean wasGathering = gathers;
    gathers = latest.state().weight() > LARGE;
    if (latest.version() == saved) {
      return new ToSave(null, false, latest.replica(), latest, latest.version());
    }
    if (wasGathering && changes != null && changes.versions().isKnown()) {
      // Of the same state more may be known since.
      boolean isLatest = changes.latest().version() == latest.version();
      Published reached = isLatest ? latest : changes.latest();
      if (changes.versions().from() <= saved && reached.version() > saved) {
        return new ToSave(changes.delta(), false, reached.replica(), reached, reached.version());
      }
    }
    return new ToSave(latest.state(), true, latest.replica(), latest, latest.version());
  }

  private boolean note() {
    return noted == 0 && NOTED.compareAndSet(this, 0, 1);
  }

  private static Gathered and(@Nullable Gathered before, Gathered next) {
    return before == null
        ? next
        : new Gathered(
            Crdt.join(before.delta(), next.delta()),
            before.versions().and(next.versions()),
            next.latest());
  }

  /**
   * What is to be written of one copy.
   *
   * @param state a delta, or the whole state; null where the state is on disk already
   * @param replica under which the copy writes; null before its first write
   * @param published the latest published state that is on disk then
   * @param recorded the version up to which that is so of what is noted in {@link io.miso.node.engine.replica.SessionRecords}
   */
  public record ToSave(
      @Nullable Crdt<?> state,
      boolean isWhole,
      @Nullable ReplicaId replica,
      Published published,
      long recorded) {}
}
