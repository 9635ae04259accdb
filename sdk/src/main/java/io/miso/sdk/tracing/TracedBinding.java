package io.miso.sdk.tracing;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.QuerySpec;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Another binding, whose calls about objects are spans. */
record TracedBinding(Binding binding, Tracer tracer) implements Binding {

  @Override
  public String function() {
    return binding.function();
  }

  @Override
  public Duration callTimeout() {
    return binding.callTimeout();
  }

  @Override
  public boolean findsVariants() {
    return binding.findsVariants();
  }

  @Override
  public long nowMs() {
    return binding.nowMs();
  }

  @Override
  public void expectBlockingCall() {
    binding.expectBlockingCall();
  }

  @Override
  public CompletionStage<OpResult> perform(CrdtRef crdt, Op op) {
    return traced(span(crdt, op), () -> binding.perform(crdt, op));
  }

  @Override
  public Delivered<OpResult> deliver(CrdtRef crdt, Op op, DeliveryTarget target) {
    return traced(
        span(crdt, op).setAttribute("miso.nodes", target.nodes()),
        () -> binding.deliver(crdt, op, target),
        Delivered::holders);
  }

  @Override
  public Delivered<List<OpResult>> deliver(
      String objectId, List<Part> parts, DeliveryTarget target) {
    return traced(
        span("batch", objectId)
            .setAttribute("miso.operations", parts.size())
            .setAttribute("miso.nodes", target.nodes()),
        () -> binding.deliver(objectId, parts, target),
        Delivered::holders);
  }

  @Override
  public CompletionStage<List<OpResult>> batch(String objectId, List<Part> parts) {
    return traced(
        span("batch", objectId).setAttribute("miso.operations", parts.size()),
        () -> binding.batch(objectId, parts));
  }

  @Override
  public Feed watch(Scope scope, Runnable ready) {
    return binding.watch(scope, ready);
  }

  @Override
  public CompletionStage<Boolean> delete(String objectId, String name) {
    return traced(
        span("delete", objectId).setAttribute("miso.crdt", name),
        () -> binding.delete(objectId, name));
  }

  @Override
  public CompletionStage<Integer> deleteObject(String objectId) {
    return traced(span("delete object", objectId), () -> binding.deleteObject(objectId));
  }

  @Override
  public CompletionStage<List<CrdtEntry>> list(String objectId) {
    return traced(span("list", objectId), () -> binding.list(objectId));
  }

  @Override
  public CompletionStage<Listing<CrdtEntry>> names(String objectId, String prefix, String cursor) {
    return traced(span("list", objectId), () -> binding.names(objectId, prefix, cursor));
  }

  @Override
  public CompletionStage<Listing<String>> objects(String prefix, String cursor) {
    return traced(span("list objects"), () -> binding.objects(prefix, cursor));
  }

  @Override
  public CompletionStage<QuerySpec.Result> query(QuerySpec query) {
    return traced(
        span("query").setAttribute("miso.crdt", query.name()), () -> binding.query(query));
  }

  @Override
  public CompletionStage<List<IndexInfo>> indexes(
      QuerySpec.IndexAction action, String name, List<String> fields) {
    return traced(
        span("indexes").setAttribute("miso.crdt", name),
        () -> binding.indexes(action, name, fields));
  }

  @Override
  public CompletionStage<SyncResult> sync(String objectId, SyncScope scope, Duration timeout) {
    return traced(span("sync", objectId), () -> binding.sync(objectId, scope, timeout));
  }

  @Override
  public Executor watchExecutor(Executor threads) {
    return binding.watchExecutor(threads);
  }

  @Override
  public CompletionStage<Boolean> hasData() {
    return binding.hasData();
  }

  @Override
  public CompletionStage<Boolean> register() {
    return binding.register();
  }

  @Override
  public CompletionStage<Boolean> unregister() {
    return binding.unregister();
  }

  @Override
  public void close() {
    binding.close();
  }

  private Span span(CrdtRef crdt, Op op) {
    String type = crdt.kind().label();
    return span(type + " " + op.getClass().getSimpleName(), crdt.objectId())
        .setAttribute("miso.type", type)
        .setAttribute("miso.crdt", crdt.name());
  }

  private Span span(String name, String objectId) {
    return span(name).setAttribute("miso.object", objectId);
  }

  private Span span(String name) {
    return tracer
        .spanBuilder(name)
        .setSpanKind(SpanKind.CLIENT)
        .setAttribute("miso.function", function())
        .startSpan();
  }

  private static <S extends CompletionStage<?>> S traced(Span span, Supplier<S> call) {
    return traced(span, call, stage -> stage);
  }

  /** @param end when the span ends */
  private static <T> T traced(Span span, Supplier<T> call, Function<T, CompletionStage<?>> end) {
    T answer;
    try {
      answer = call.get();
    } catch (RuntimeException e) {
      ended(span, e);
      throw e;
    }
    var unused = end.apply(answer).whenComplete((ok, failure) -> ended(span, failure));
    return answer;
  }

  private static void ended(Span span, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = failure instanceof CompletionException && failure.getCause() != null
          ? failure.getCause()
          : failure;
      span.setAttribute("error.type", cause.getClass().getName()).setStatus(StatusCode.ERROR);
    }
    span.end();
  }
}
