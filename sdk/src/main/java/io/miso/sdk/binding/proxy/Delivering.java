package io.miso.sdk.binding.proxy;

import io.miso.sdk.DeliveryReport;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.SyncResult;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Binding.DeliveryTarget;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replicates each write immediately, and tracks which nodes have all of them. */
final class Delivering extends Way {

  private final DeliveryTarget target;

  /** The combined report of all writes so far; null before the first write. */
  private @Nullable CompletionStage<DeliveryReport> report;

  Delivering(Way direct, DeliveryTarget target) {
    super(direct);
    this.target = target;
  }

  @Override
  <T extends @Nullable Object> CompletionStage<T> send(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    if (!op.changes()) {
      return super.send(crdt, op, answer);
    }
    return tracked(binding.deliver(crdt, op, target)).thenApply(answer);
  }

  @Override
  <T extends @Nullable Object> CompletionStage<T> performPlan(
      CrdtRef crdt, CompletionStage<List<Op>> plan, Function<OpResult, T> answer) {
    return super.performPlan(crdt, required(plan), answer);
  }

  /** Makes the report fail if a lookup does, because the write that needs it is then never sent. */
  <T> CompletionStage<T> required(CompletionStage<T> lookup) {
    return lookup.whenComplete((result, failure) -> {
      if (failure != null) {
        add(CompletableFuture.failedFuture(failure));
      }
    });
  }

  CompletionStage<List<OpResult>> batch(String objectId, List<Binding.Part> parts) {
    return tracked(binding.deliver(objectId, parts, target));
  }

  @Override
  Way through(Gathering batch) {
    batch.deliverBy(this);
    return batch;
  }

  Duration timeout() {
    return target.timeout();
  }

  private <T> CompletionStage<T> tracked(Binding.Delivered<T> delivered) {
    add(delivered.holders().thenApply(this::reportOf));
    return delivered.answer();
  }

  synchronized CompletionStage<DeliveryReport> report() {
    if (report == null) {
      throw new IllegalStateException(
          "no write was made through this Delivery, so there is nothing to report");
    }
    return report;
  }

  private synchronized void add(CompletionStage<DeliveryReport> next) {
    report = report == null ? next : report.thenCombine(next, Delivering::both);
  }

  private DeliveryReport reportOf(SyncResult result) {
    int nodes = target.nodes();
    boolean enough = nodes == 0 ? result.complete() : result.acknowledged().size() >= nodes;
    return new DeliveryReport(
        enough, result.acknowledged(), result.missing(), result.unreachable());
  }

  private static DeliveryReport both(DeliveryReport one, DeliveryReport other) {
    List<NodeInfo> missing = either(one.missing(), other.missing());
    Set<NodeInfo> allMissing = Set.copyOf(missing);
    return new DeliveryReport(
        one.enough() && other.enough(),
        one.acknowledged().stream()
            .filter(Set.copyOf(other.acknowledged())::contains)
            .toList(),
        missing,
        either(one.unreachable(), other.unreachable()).stream()
            .filter(node -> !allMissing.contains(node))
            .toList());
  }

  private static List<NodeInfo> either(List<NodeInfo> some, List<NodeInfo> others) {
    return Stream.concat(some.stream(), others.stream()).distinct().toList();
  }
}
