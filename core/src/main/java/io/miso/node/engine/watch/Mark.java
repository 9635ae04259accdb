package io.miso.node.engine.watch;

import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Watched.Seen;
import io.miso.node.operation.Watched.Since;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe flag that shows whether a CRDT has changed since a watch last took it.
 *
 * <p>Invariant: the flag is set after a state is published, and cleared before the state is read.
 * Every change is therefore either read, or finds the flag cleared and sets it again.
 */
public final class Mark implements Watch.Entry {

  /** Limited because each missed change may keep the data that it removed in memory. */
  private static final int MOST_MISSED = 1_000;

  private final Watch watch;
  private final Watchable handle;
  private final AtomicBoolean set = new AtomicBoolean();

  /**
   * Accessed only by the reader. Weak, because it is only compared with the current state and must
   * not retain an old one.
   */
  private @Nullable Reference<Crdt<?>> taken;

  /** The digest of that state if it is small, and otherwise 0. Each read of a record gives another instance. */
  private long takenDigest;

  /** The state from which the reader follows changes; cleared if the reader misses too many. */
  private volatile @Nullable Crdt<?> followed;

  /**
   * The changes since the mark was set. Accessed only by the replica's writers; it need not be
   * exact.
   */
  private int missed;

  Mark(Watch watch, Watchable handle) {
    this.watch = watch;
    this.handle = handle;
  }

  Watch watch() {
    return watch;
  }

  /** Reports that the replica has left the table. */
  void dropped() {
    watch.dropped(set.get());
  }

  /** Sets the mark. Every change calls this, so it costs only a read if the reader is slow. */
  void set() {
    if (!set.get() && set.compareAndSet(false, true)) {
      missed = 0;
      watch.add(this);
    } else if (followed != null && ++missed > MOST_MISSED) {
      followed = null;
    }
  }

  /**
   * Returns the latest state, even if the replica was dropped after it changed. Returns null if
   * that state was already taken, or if the first state has no content.
   */
  @SuppressWarnings("ReferenceEquality") // a large state is a new instance only after a change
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
    long digest = Published.isSmall(state) ? visibleDigest(state) : 0;
    if (taken == null
        ? shown == null
        : taken.get() == state || (digest != 0 && digest == takenDigest)) {
      return null;
    }
    takenDigest = digest;
    taken = new WeakReference<>(state);
    if (shown == null) {
      followed = null;
    }
    return new Seen(key, shown, this::since);
  }

  /** The expired fields of a hash stay in its digest. */
  private static long visibleDigest(Crdt<?> state) {
    return state instanceof CountingMap hash && hash.hasKeyExpiries()
        ? state.digest() + hash.size()
        : state.digest();
  }

  /** Returns the key with the type that the watch asked for, or else the type under which the CRDT is listed. */
  private CrdtKey reportedKey() {
    CrdtKey key = handle.key();
    CrdtType type = watch.names().reportedType(key.type());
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
      Mark successor = Marks.attach(watch, source);
      successor.taken = new WeakReference<>(null);
      successor.takenDigest = 0;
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
