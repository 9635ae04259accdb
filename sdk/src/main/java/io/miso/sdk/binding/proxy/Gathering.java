package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.Watch;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Condition;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the operations of a batch until all are applied together. */
final class Gathering extends Way implements OpResult.Stage.Guard {

  private final String objectId;

  /**
   * The result of a call is that of its first operation.
   *
   * @param translation null unless the call is a comparison that needs a {@link Preview}
   */
  private record Call(
      CrdtRef crdt, CompletableFuture<List<Op>> ops, Preview.@Nullable Translation translation) {}

  private final List<Call> calls = new ArrayList<>();

  /** A plan that came from the binding; null if no call needs a lookup. */
  private @Nullable CompletionStage<?> lookup;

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

  /** Queues a comparison whose expected value may be stored in another form. */
  synchronized void requireTranslated(
      Place place, Element expected, Preview.Translation translation) {
    CompletionStage<List<Op>> plan = Lookup.resolve(place)
        .thenApply(at -> List.of(new Op.Require(new Condition.Equal(at.path(), expected))));
    if (place.unresolved() != null) {
      lookup = plan;
    }
    var unused =
        add(new Call(place.root(), plan.toCompletableFuture(), translation), Function.identity());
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
      if (calls.stream().allMatch(call -> call.translation() == null)) {
        return inTurn(() -> send(parts()));
      }
      return order.after(required(inTurn(this::translatedParts)), this::send);
    } catch (RuntimeException refused) {
      // Callers that wait for an operation get the same error as the caller of apply().
      tell(null, refused);
      throw refused;
    }
  }

  /** Makes a call once the operations of all calls are known, and the client's earlier calls are sent. */
  private <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> call) {
    if (lookup == null) {
      return order.next(call);
    }
    CompletionStage<List<List<Op>>> all =
        Lookup.all(calls.stream().<CompletionStage<List<Op>>>map(Call::ops).toList());
    return order.after(required(lookup.thenCompose(plan -> all)), known -> call.get());
  }

  private <T> CompletionStage<T> required(CompletionStage<T> input) {
    Delivering delivery = delivering;
    return delivery == null ? input : delivery.required(input);
  }

  private List<Binding.Part> parts() {
    List<Binding.Part> parts = new ArrayList<>();
    for (Call call : calls) {
      for (Op op : call.ops().join()) {
        parts.add(new Binding.Part(call.crdt(), op));
      }
    }
    return parts;
  }

  private CompletionStage<List<Binding.Part>> translatedParts() {
    Map<Integer, Preview.Translation> translations = new HashMap<>();
    int index = 0;
    for (Call call : calls) {
      Preview.Translation translation = call.translation();
      if (translation != null) {
        translations.put(index, translation);
      }
      index += call.ops().join().size();
    }
    return Preview.translate(binding, objectId, parts(), translations);
  }

  /** Returns one result per call. */
  private CompletionStage<List<OpResult>> send(List<Binding.Part> parts) {
    Delivering delivery = delivering;
    CompletionStage<List<OpResult>> sent = delivery != null && Binding.mayChange(parts)
        ? delivery.batch(objectId, parts)
        : binding.batch(objectId, parts);
    return sent.thenApply(all -> {
      List<OpResult> firsts = new ArrayList<>(calls.size());
      int index = 0;
      for (Call call : calls) {
        firsts.add(all.get(index));
        index += call.ops().join().size();
      }
      return firsts;
    });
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
