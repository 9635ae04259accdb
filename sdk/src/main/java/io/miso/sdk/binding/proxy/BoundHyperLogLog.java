package io.miso.sdk.binding.proxy;

import io.miso.sdk.ElementType;
import io.miso.sdk.HyperLogLog;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The proxy of a HyperLogLog. */
record BoundHyperLogLog<E>(Place place, ElementType<E> type)
    implements Placed<Long>, HyperLogLog<E> {

  @Override
  public void add(E element) {
    place.blocking().write(addAsync(element));
  }

  @Override
  public CompletionStage<@Nullable Void> addAsync(E element) {
    return place.apply(new Op.AddElement(type.encode(element)));
  }

  @Override
  public long count() {
    return place.blocking().read(countAsync());
  }

  @Override
  public CompletionStage<Long> countAsync() {
    return place.ask(Place.COUNT, OpResult::count);
  }

  @Override
  public Watch watch(Watcher<? super Long> watcher) {
    return place.watch(watcher, this::valueOf);
  }

  @Override
  public Long valueOf(OpResult whole) {
    return whole.count();
  }
}
