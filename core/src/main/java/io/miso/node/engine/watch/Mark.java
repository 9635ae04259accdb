package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.node.operation.Watched.Seen;
import io.miso.node.operation.Watched.Since;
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
    Crdt<?> state = handle.visible();
    if (taken == null ? !state.isLive() : taken.get() == state) {
      return null;
    }
    taken = new WeakReference<>(state);
    return new Seen(handle.key(), state.isLive() ? state : null, this::since);
  }

  private Since since() {
    Crdt<?> before = followed;
    Crdt<?> state = handle.visible();
    followed = state;
    return new Since(before, state);
  }
}
