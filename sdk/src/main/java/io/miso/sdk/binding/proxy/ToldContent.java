package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.Told;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the content of a set or map as last delivered to its watcher. For large content, the node
 * sends only the changes, and the cost of applying them here is roughly proportional to their size.
 *
 * @param <A> the whole content
 * @param <C> the changes
 * @param <V> the value that the watcher receives on each change
 */
abstract class ToldContent<A, C extends Map<?, ?>, V> extends Told<V> {

  final Place place;

  private A content;
  private boolean isTold;

  /** Whether the watcher received an error instead of a value. */
  private boolean isRefused;

  /** @param nothing the empty content, used until the first event */
  ToldContent(Place place, A nothing, Watcher<? super V> watcher) {
    super(place.path(), watcher);
    this.place = place;
    this.content = nothing;
  }

  /** Converts the result of reading the whole value, which is null if there is no content. */
  abstract A read(@Nullable OpResult answer);

  abstract C difference(A before, A after);

  /**
   * Returns the value to deliver for a change. Only the first change can be empty.
   *
   * @throws MisoException if the value cannot be decoded
   */
  abstract V value(C changes, A all);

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

  /** Delivers an initial value even if the CRDT was never written. */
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
    V value;
    try {
      value = value(changes, after);
    } catch (MisoException e) {
      watcher.untold(e);
      return;
    }
    watcher.changed(value);
  }
}
