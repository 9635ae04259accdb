package io.miso.sdk.binding.proxy;

import io.miso.sdk.Page;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;

/**
 * The common part of the proxies of sorted sets, lists and logs.
 *
 * @param <T> a decoded item
 */
abstract class BoundCollection<T> implements Placed<Page<T>> {
  final Place place;

  BoundCollection(Place place) {
    this.place = place;
  }

  abstract T decode(OpResult.Item item);

  @Override
  public final Place place() {
    return place;
  }

  public final int size() {
    return place.blocking().read(sizeAsync());
  }

  public final CompletionStage<Integer> sizeAsync() {
    return place.size();
  }

  public final Watch watch(Watcher<? super Page<T>> watcher) {
    return place.watch(watcher, this::valueOf);
  }

  @Override
  public final Page<T> valueOf(OpResult whole) {
    return Place.page(whole, this::decode);
  }

  /** Selects all items. */
  final Slices<T> slices() {
    return new Slices<>(place, this::decode);
  }

  @Override
  public final String toString() {
    return place.toString();
  }
}
