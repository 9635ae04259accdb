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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the operations of a batch until all are applied together. */
final class Gathering extends Way implements OpResult.Stage.Guard {

  private final String objectId;

  /** The operations of each call. The result of a call is that of its first operation. */
  private final List<CompletionStage<List<Binding.Part>>> calls = new ArrayList<>();

  /** A plan that came from the binding; null if no call needs a lookup. */
  private @Nullable CompletionStage<?> lookup;

  /** The lookups that start when the batch is applied. */
  private final List<Runnable> deferred = new ArrayList<>(0);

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
    return add(CompletableFuture.completedFuture(List.of(new Binding.Part(crdt, op))), answer);
  }

  @Override
  synchronized <T extends @Nullable Object> CompletionStage<T> performPlan(
      CrdtRef crdt, CompletionStage<List<Op>> plan, Function<OpResult, T> answer) {
    lookup = plan;
    return add(
        plan.thenApply(ops -> ops.stream().map(op -> new Binding.Part(crdt, op)).toList()), answer);
  }

  /** Queues a condition that depends on a lookup. The lookup sees all calls that precede {@link #apply}. */
  synchronized void requireAfterLookup(CrdtRef crdt, Supplier<CompletionStage<Op>> plan) {
    CompletableFuture<Op> planned = new CompletableFuture<>();
    var unused =
        add(planned.thenApply(op -> List.of(new Binding.Part(crdt, op))), Function.identity());
    deferred.add(() -> lookup = order.next(plan).whenComplete((op, failure) -> {
      if (failure == null) {
        planned.complete(op);
      } else {
        planned.completeExceptionally(failure);
      }
    }));
  }

  private <T extends @Nullable Object> CompletionStage<T> add(
      CompletionStage<List<Binding.Part>> call, Function<OpResult, T> answer) {
    requireOpen();
    OpResult.Stage<OpResult> result = new OpResult.Stage<>(this);
    calls.add(call);
    results.add(result);
    return result.thenApply(answer);
  }

  /** Queues an operation before all others. */
  synchronized void prepend(Binding.Part part) {
    requireOpen();
    calls.add(0, CompletableFuture.completedFuture(List.of(part)));
    results.add(0, new OpResult.Stage<>(this));
  }

  /** Completes with true if an operation that is queued so far writes a CRDT. */
  synchronized CompletionStage<Boolean> writes(CrdtRef crdt) {
    return calls.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : Lookup.all(calls)
            .thenApply(planned -> planned.stream()
                .flatMap(List::stream)
                .anyMatch(part -> part.crdt().equals(crdt)
                    && part.op().changes()
                    && !(part.op() instanceof Op.Require)));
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
    return submit().whenComplete(this::tell).thenApply(all -> null);
  }

  private synchronized CompletionStage<List<OpResult>> submit() {
    requireOpen();
    isApplied = true;
    try {
      if (calls.isEmpty()) {
        return CompletableFuture.completedFuture(List.of());
      }
      deferred.forEach(Runnable::run);
      CompletionStage<List<List<Binding.Part>>> all = Lookup.all(calls);
      if (lookup == null) {
        return order.next(() -> sendAll(all.toCompletableFuture().join()));
      }
      Delivering delivery = delivering;
      CompletionStage<List<List<Binding.Part>>> planned = lookup.thenCompose(plan -> all);
      return order.after(delivery == null ? planned : delivery.required(planned), this::sendAll);
    } catch (RuntimeException refused) {
      // Callers that wait for an operation get the same error as the caller of apply().
      tell(null, refused);
      throw refused;
    }
  }

  private CompletionStage<List<OpResult>> sendAll(List<List<Binding.Part>> planned) {
    List<Binding.Part> parts = new ArrayList<>();
    List<Integer> firsts = new ArrayList<>();
    for (List<Binding.Part> call : planned) {
      firsts.add(parts.size());
      parts.addAll(call);
    }
    Delivering delivery = delivering;
    CompletionStage<List<OpResult>> sent =
        delivery != null && parts.stream().anyMatch(part -> part.op().changes())
            ? delivery.batch(objectId, parts)
            : binding.batch(objectId, parts);
    return sent.thenApply(all -> firsts.stream().map(all::get).toList());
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
