package io.miso.sdk.binding.proxy;

import io.miso.sdk.Watch;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import io.miso.sdk.binding.watch.Told;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds an expiry time to each write of content, and passes all calls on to another way. */
final class Renewing extends Way {

  private final Way next;
  private final Op.Expire end;

  Renewing(Way next, Op.Expire end) {
    super(next);
    this.next = next;
    this.end = end;
  }

  @Override
  <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    return next.perform(crdt, Place.renewed(op, end), answer);
  }

  @Override
  <T extends @Nullable Object> CompletionStage<T> performPlan(
      CrdtRef crdt, CompletionStage<List<Op>> plan, Function<OpResult, T> answer) {
    return next.performPlan(
        crdt,
        plan.thenApply(ops -> ops.stream().map(op -> Place.renewed(op, end)).toList()),
        answer);
  }

  @Override
  Watch watch(Binding.Scope scope, Told<?> told) {
    return next.watch(scope, told);
  }

  @Override
  Way blocking() {
    return next.blocking();
  }

  @Override
  boolean isBatch() {
    return next.isBatch();
  }

  @Override
  Way through(Gathering batch) {
    return new Renewing(next.through(batch), end);
  }
}
