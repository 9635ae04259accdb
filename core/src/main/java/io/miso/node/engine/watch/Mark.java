package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Watched.Seen;
import io.miso.node.operation.Watched.Since;
import io.miso.node.operation.WatchedNames;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Whether one CRDT changed since one watch took it last. Thread-safe.
 *
 * <p>It is set after a state was published, and cleared before the state is read. So a change at any moment is either read, or finds the
 * mark cleared and sets it again.
 */
public final class Mark implements Watch.Entry {

  /** Each may keep what was removed by it. */
  private static final int MOST_MISSED = 1_000;

  private final Watch watch;
  private final Watchable handle;
  private final AtomicBoolean set = new AtomicBoolean();

  /** Only the reader's. Weak, since it is compared with what is there, and would keep what is not. */
  private @Nullable Reference<Crdt<?>> taken;

  /** From where a reader follows the changes; forgotten where it misses too many. */
  private volatile @Nullable Crdt<?> followed;

  /** Changes since the mark was set. Only of those who change the copy; it need not be exact. */
  private int missed;

  Mark(Watch watch, Watchable handle) {
    this.watch = watch;
    this.handle = handle;
  }

  Watch watch() {
    return watch;
  }

  /** Every change comes here, so that it costs a read where the reader is slow. */
  void set() {
    if (!set.get() && set.compareAndSet(false, true)) {
      missed = 0;
      watch.add(this);
    } else if (followed != null && ++missed > MOST_MISSED) {
      followed = null;
    }
  }

  /** The latest state, also where the copy was dropped since it changed; null where that was taken before, or is nothing at first. */
  @SuppressWarnings("ReferenceEquality") // what changed is another object
  @Nullable
  Seen take() {
    set.set(false);
    CrdtKey key = reportedKey();
    Watchable source = source(key.type());
    if (!source.equals(handle)) {
      handOver(source);
      return null;
    }
    Crdt<?> state = handle.visible();
    Crdt<?> shown = state.isLive() ? Views.as(key.type(), state) : null;
    if (taken == null ? shown == null : taken.get() == state) {
      return null;
    }
    taken = new WeakReference<>(state);
    if (shown == null) {
      followed = null;
    }
    return new Seen(key, shown, this::since);
  }

  /** Returns the key with the type that the watch asked for, or else the type under which the CRDT is listed. */
  private CrdtKey reportedKey() {
    CrdtKey key = handle.key();
    CrdtType type =
        watch.names() instanceof WatchedNames.One one ? one.type() : TypeViews.listed(key.type());
    return type == key.type() ? key : new CrdtKey(key.object(), key.name(), type);
  }

  /** Several types under one name can have the same view. Returns the first that has content, or else this mark's replica. */
  private Watchable source(CrdtType reported) {
    for (Watchable each : handle.namesakes()) {
      if (TypeViews.reaches(reported, each.key().type()) && each.visible().isLive()) {
        return each;
      }
    }
    return handle;
  }

  /** Makes another replica's mark report next, even a deletion, if the reader has a value from this one. */
  private void handOver(Watchable source) {
    if (taken != null) {
      taken = null;
      followed = null;
      Mark successor = source.marks().of(watch, source);
      successor.taken = new WeakReference<>(null);
      successor.followed = null;
      successor.set();
    }
  }

  private Since since() {
    Crdt<?> before = followed;
    Crdt<?> state = handle.visible();
    followed = state;
    return new Since(before, state);
  }
}
