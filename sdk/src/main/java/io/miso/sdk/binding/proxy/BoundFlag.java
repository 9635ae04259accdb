package io.miso.sdk.binding.proxy;

import io.miso.sdk.DWFlag;
import io.miso.sdk.EWFlag;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A flag of either kind. */
record BoundFlag(Place place) implements Placed<Boolean>, EWFlag, DWFlag {

  @Override
  public void assign(boolean value) {
    place.blocking().write(assignAsync(value));
  }

  @Override
  public CompletionStage<@Nullable Void> assignAsync(boolean value) {
    return place.apply(new Op.Enable(value));
  }

  @Override
  public boolean getValue() {
    return place.blocking().read(getValueAsync());
  }

  @Override
  public CompletionStage<Boolean> getValueAsync() {
    return place.ask(Place.WHOLE, OpResult::flag);
  }

  @Override
  public Watch watch(Watcher<? super Boolean> watcher) {
    return place.watch(watcher, OpResult::flag);
  }

  @Override
  public Boolean valueOf(OpResult whole) {
    return whole.flag();
  }
}
