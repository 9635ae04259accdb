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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps the operations of a batch until all are applied together. */
final class Gathering extends Way implements OpResult.Stage.Guard {

  private final String objectId;

  /** Returns a condition, given the earlier operations of the batch on its CRDT. */
  interface Deferred {
    CompletionStage<Op> plan(CompletionStage<List<Op>> earlier);
  }

  /**
   * The result of a call is that of its first operation.
   *
   * @param deferred null unless the lookup for the operations starts when the batch is applied
   */
  private record Call(
      CrdtRef crdt,
      CompletableFuture<List<Op>> ops,
      @Nullable Deferred deferred) {}

  private final List<Call> calls = new ArrayList<>();

  /** A plan that came from the binding; null if no call needs a lookup. */
  private @Nullable CompletionStage<?> lookup;

  private boolean hasDeferred;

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
    return add(new Call(crdt, CompletableFuture.completedFuture(List.of(op)), null), answer);
  }

  @Override
  synchronized <T extends @Nullable Object> CompletionStage<T> performPlan(
      CrdtRef crdt, CompletionStage<List<Op>> plan, Function<OpResult, T> answer) {
    lookup = plan;
    return add(new Call(crdt, plan.toCompletableFuture(), null), answer);
  }

  /** Queues a condition that depends on a lookup. The lookup sees all calls that precede {@link #apply}. */
  synchronized void requireAfterLookup(CrdtRef crdt, Deferred condition) {
    var unused = add(new Call(crdt, new CompletableFuture<>(), condition), Function.identity());
    hasDeferred = true;
  }

  private <T extends @Nullable Object> CompletionStage<T> add(
      Call call, Function<OpResult, T> answer) {
    requireOpen();
    OpResult.Stage<OpResult> result = new OpResult.Stage<>(this);
    calls.add(call);
    results.add(result);
    return result.thenApply(answer);
  }

  /** Queues an operation before all others. */
  synchronized void prepend(Binding.Part part) {
    requireOpen();
    calls.add(
        0, new Call(part.crdt(), CompletableFuture.completedFuture(List.of(part.op())), null));
    results.add(0, new OpResult.Stage<>(this));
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
      if (hasDeferred) {
        startDeferred();
      }
      if (lookup == null) {
        return order.next(this::sendAll);
      }
      Delivering delivery = delivering;
      CompletionStage<List<Op>> all = opsOf(calls);
      CompletionStage<List<Op>> planned = lookup.thenCompose(plan -> all);
      return order.after(
          delivery == null ? planned : delivery.required(planned), known -> sendAll());
    } catch (RuntimeException refused) {
      // Callers that wait for an operation get the same error as the caller of apply().
      tell(null, refused);
      throw refused;
    }
  }

  /** Precedes the queuing of the batch, because a lookup that is queued behind it would never start. */
  private void startDeferred() {
    Map<CrdtRef, List<Call>> byCrdt = new HashMap<>();
    for (Call call : calls) {
      List<Call> earlier = byCrdt.computeIfAbsent(call.crdt(), first -> new ArrayList<>());
      Deferred deferred = call.deferred();
      if (deferred == null) {
        earlier.add(call);
        continue;
      }
      CompletionStage<List<Op>> ops = opsOf(earlier);
      lookup = order.next(() -> deferred.plan(ops)).whenComplete((op, failure) -> {
        if (failure == null) {
          call.ops().complete(List.of(op));
        } else {
          call.ops().completeExceptionally(failure);
        }
      });
    }
  }

  private static CompletionStage<List<Op>> opsOf(List<Call> calls) {
    return Lookup.all(calls.stream().<CompletionStage<List<Op>>>map(Call::ops).toList())
        .thenApply(planned -> planned.stream().flatMap(List::stream).toList());
  }

  /** The operations of all calls must be known. */
  private CompletionStage<List<OpResult>> sendAll() {
    List<Binding.Part> parts = new ArrayList<>();
    List<Integer> firsts = new ArrayList<>();
    for (Call call : calls) {
      firsts.add(parts.size());
      for (Op op : call.ops().join()) {
        parts.add(new Binding.Part(call.crdt(), op));
      }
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
