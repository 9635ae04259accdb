package io.miso.sdk.binding.proxy;

import io.miso.sdk.Watch;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import io.miso.sdk.binding.watch.Told;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps the operations of a batch until all are applied together. */
final class Gathering extends Way implements OpResult.Stage.Guard {

  private final String objectId;
  private final List<Binding.Part> parts = new ArrayList<>();
  private final List<OpResult.Stage<OpResult>> results = new ArrayList<>();
  private volatile boolean isApplied;
  private volatile @Nullable Delivering delivering;

  Gathering(Way direct, String objectId) {
    super(direct);
    this.objectId = objectId;
  }

  @Override
  synchronized <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    requireOpen();
    OpResult.Stage<OpResult> result = new OpResult.Stage<>(this);
    parts.add(new Binding.Part(crdt, op));
    results.add(result);
    return result.thenApply(answer);
  }

  @Override
  boolean isBatch() {
    return true;
  }

  /** Makes the whole batch part of a delivery. */
  synchronized void deliverBy(Delivering delivery) {
    requireOpen();
    if (delivering != null) {
      throw new IllegalStateException("this batch already has a delivery");
    }
    delivering = delivery;
  }

  /** Returns how long the response may wait for the peers' acknowledgements. */
  Duration deliveryTimeout() {
    Delivering delivery = delivering;
    return delivery == null ? Duration.ZERO : delivery.timeout();
  }

  @Override
  Way blocking() {
    throw new IllegalStateException(
        "blocking methods cannot be used in a batch: call the Async method, then apply()");
  }

  @Override
  Watch watch(Binding.Scope scope, Told<?> told) {
    throw new IllegalStateException(
        "a batch does not support watches; watch through the StatefulObject");
  }

  @Override
  public @Nullable String obstacle() {
    return isApplied ? null : "cannot wait for an operation of a batch before apply() is called";
  }

  /** Sends the batch. The returned stage completes after the stages of its operations. */
  CompletionStage<@Nullable Void> apply() {
    return send().whenComplete(this::tell).thenApply(all -> null);
  }

  private synchronized CompletionStage<List<OpResult>> send() {
    requireOpen();
    isApplied = true;
    try {
      if (parts.isEmpty()) {
        return CompletableFuture.completedFuture(List.of());
      }
      Delivering delivery = delivering;
      return delivery != null && parts.stream().anyMatch(part -> part.op().changes())
          ? delivery.batch(objectId, List.copyOf(parts))
          : binding.batch(objectId, List.copyOf(parts));
    } catch (RuntimeException refused) {
      // Callers that wait for an operation get the same error as the caller of apply().
      tell(null, refused);
      throw refused;
    }
  }

  /** Completes the operations' stages. Needs no lock, because the batch is closed by now. */
  private void tell(@Nullable List<OpResult> all, @Nullable Throwable failure) {
    for (int i = 0; i < results.size(); i++) {
      OpResult.Stage<OpResult> each = results.get(i);
      if (all == null) {
        each.completeExceptionally(Objects.requireNonNull(failure));
      } else if (all.get(i) instanceof OpResult.Refused untold) {
        each.completeExceptionally(untold.failure());
      } else {
        each.complete(all.get(i));
      }
    }
  }

  private void requireOpen() {
    if (isApplied) {
      throw new IllegalStateException("this batch was already applied; create a new batch");
    }
  }
}
