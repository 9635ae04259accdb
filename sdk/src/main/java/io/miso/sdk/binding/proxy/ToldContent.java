package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.Told;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What is in a set or map, as its watcher was told it. Where that is much the node tells what changed, and a change costs little more than that here as well.
 *
 * @param <A> all that is in it
 * @param <C> what changed
 * @param <V> what the watcher is told at each change
 */
abstract class ToldContent<A, C extends Map<?, ?>, V> extends Told<V> {

  final Place place;

  private A content;
  private boolean isTold;

  /** Whether the watcher heard why there is no value. */
  private boolean isRefused;

  /** @param nothing what there is before anything is told */
  ToldContent(Place place, A nothing, Watcher<? super V> watcher) {
    super(place.path(), watcher);
    this.place = place;
    this.content = nothing;
  }

  /** What a read of all of it answered; null where there is nothing. */
  abstract A read(@Nullable OpResult answer);

  abstract C difference(A before, A after);

  /**
   * What to tell of a change; null for nothing.
   *
   * @throws MisoException if it cannot be told
   */
  abstract @Nullable V value(C changes, A all);

  final A content() {
    return content;
  }

  @Override
  protected final void changed(CrdtRef crdt, @Nullable OpResult value) {
    OpResult here = inside(value, path);
    if (here instanceof OpResult.Refused refused) {
      isTold = false;
      isRefused = true;
      watcher.untold(refused.failure());
    } else {
      become(read(here));
    }
  }

  /** There is a first value, also where nothing was written. */
  @Override
  protected final void complete() {
    if (!isTold && !isRefused) {
      become(content);
    }
  }

  final void become(A after) {
    tell(difference(content, after), after);
  }

  final void tell(C changes, A after) {
    content = after;
    if (isTold && changes.isEmpty()) {
      return;
    }
    isTold = true;
    @Nullable V value;
    try {
      value = value(changes, after);
    } catch (MisoException e) {
      watcher.untold(e);
      return;
    }
    if (value != null) {
      watcher.changed(value);
    }
  }
}
