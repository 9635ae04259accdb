package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.security.Caller;
import io.miso.node.security.Guard;
import io.miso.node.security.NotAllowedException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.Shares;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a node, from their headers to the size of the reply; services learn here for whom they work. Requests are whole before their handler sees them, so
 * it calls the service at once and on the same thread; what a service does later, on another thread, is done for nobody.
 */
public final class Calls {
  private static final String AUTHORIZATION = "authorization";

  /** A request that needs no token contains only the name of a service. */
  private static final int MAX_OPEN_REQUEST_BYTES = 4 << 10;

  private static final ThreadLocal<Caller> CALLER = ThreadLocal.withInitial(() -> Caller.UNKNOWN);

  private final Guard guard;
  private final NodeClock clock;
  private final LimitCounts refusals;
  private final Shares underWay;
  private final WaitingCalls waiting;
  private final Consumer<HttpRequest> onAdmitted;
  private final RequestBody body;
  private final RequestBody openBody;
  private final CallLimits limits;

  /** @param onAdmitted receives each request that passes authentication */
  public Calls(
      NodeSettings settings,
      Guard guard,
      Consumer<HttpRequest> onAdmitted,
      NodeClock clock,
      Materializer mat,
      LimitCounts refusals) {
    this.onAdmitted = onAdmitted;
    this.guard = guard;
    this.clock = clock;
    this.refusals = refusals;
    this.underWay = new Shares(settings.security().calls());
    this.waiting = new WaitingCalls(mat, clock);
    this.body = new RequestBody(
        new RequestLimit(
            settings.limits().requestBytes(), settings.limits().requestTime(), refusals),
        new RequestBudget(
            settings.limits().requestBytesInFlight(),
            settings.security().requestBytesPercent(),
            refusals),
        mat);
    // ConnectionGuard bounds the sum of these, so they cannot use up the budget of functions.
    this.openBody = new RequestBody(
        new RequestLimit(
            MAX_OPEN_REQUEST_BYTES,
            () -> "(without a token)",
            settings.limits().requestTime(),
            refusals),
        new RequestBudget(Long.MAX_VALUE / 2, 100, refusals),
        mat);
    this.limits = new CallLimits(
        settings.connections().headerBytes(),
        settings.connections().replyBytes(),
        settings.limits().requestBytes(),
        refusals);
  }

  /**
   * Who sends a request.
   *
   * @throws NotAllowedException where it is nobody, and nobody is not served
   */
  public Caller admitted(HttpRequest request) {
    @Nullable
    HttpHeader header = guard.isOn() ? request.getHeader(AUTHORIZATION).orElse(null) : null;
    Caller caller = guard.caller(header == null ? "" : header.value());
    guard.admit(caller);
    onAdmitted.accept(request);
    return caller;
  }

  /** What a node does, for whoever calls at the moment. */
  public NodeOperations operations(NodeOperations node) {
    return guard.guarded(node, CALLER::get);
  }

  /** What a node does for whoever calls when this is asked, also later and on other threads. */
  public Supplier<NodeOperations> operationsOfCaller(NodeOperations node) {
    return () -> {
      Caller caller = CALLER.get();
      return guard.guarded(node, () -> caller);
    };
  }

  /** What only operators may see. */
  public <T> Supplier<T> forOperators(Supplier<T> seen) {
    return () -> {
      if (guard.isOn()) {
        guard.refusalOfOperator(CALLER.get()).ifPresent(refusal -> {
          throw new NotAllowedException(refusal);
        });
      }
      return seen.get();
    };
  }

  /**
   * Looks at the headers of any request.
   *
   * @throws GrpcServiceException where there is too much in them
   */
  public void checkHeaders(HttpRequest request) {
    limits.checkHeaders(request);
  }

  /** A handler whose replies are as large as clients take. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> bounded(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request ->
        handler.apply(request).thenApply(response -> limits.checked(request, response));
  }

  /** A handler for whoever may call. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> guarded(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> {
      Caller caller = admitted(request);
      String function = guard.provenName(caller);
      return counted(function, () -> answered(body, request, function, by(caller, handler)));
    };
  }

  /** A handler for everybody. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> open(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> answered(openBody, request, "", handler);
  }

  /** Whatever the handler throws as a failed answer. */
  public static CompletionStage<HttpResponse> applied(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler, HttpRequest request) {
    try {
      return handler.apply(request);
    } catch (Exception e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** A request is checked as a whole first. */
  private CompletionStage<HttpResponse> answered(
      RequestBody reader,
      HttpRequest request,
      String function,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    Optional<HttpHeader> timeout = request.getHeader(CallDeadline.HEADER);
    return timeout.isEmpty()
        ? reader.answered(request, function, handler)
        : answeredInTime(reader, request, function, handler, timeout.get().value());
  }

  private CompletionStage<HttpResponse> answeredInTime(
      RequestBody reader,
      HttpRequest request,
      String function,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      String timeout) {
    Deadline deadline;
    try {
      deadline = CallDeadline.parsed(timeout, clock);
    } catch (GrpcServiceException e) {
      return CompletableFuture.failedStage(e);
    }
    CompletableFuture<HttpResponse> begun = reader
        .answered(request, function, whole -> {
          if (deadline.isPast(clock)) {
            throw Statuses.late();
          }
          CallDeadline.begun(deadline);
          try {
            return handler.apply(whole);
          } finally {
            CallDeadline.ended();
          }
        })
        .toCompletableFuture();
    if (begun.isDone()) {
      return begun;
    }
    // What is done once the call is over must not depend on who answers it.
    CompletableFuture<HttpResponse> answer = begun.copy();
    waiting.add(answer, deadline);
    return answer;
  }

  /**
   * Answers a call, unless its function has too many under way.
   *
   * @param function empty where nobody knows
   */
  private CompletionStage<HttpResponse> counted(
      String function, Supplier<CompletionStage<HttpResponse>> answer) {
    if (function.isEmpty()) {
      return answer.get();
    }
    if (!underWay.take(function, 1)) {
      throw Statuses.busy("call limit reached: this function has " + underWay.most()
          + " calls in flight on this node " + refusals.refusedBy(Limit.CALLS_PER_FUNCTION)
          + "; the call was not applied, retry later");
    }
    CompletionStage<HttpResponse> begun;
    try {
      begun = answer.get();
    } catch (RuntimeException e) {
      underWay.give(function, 1);
      throw e;
    }
    return begun.whenComplete((done, failure) -> underWay.give(function, 1));
  }

  /** A handler that knows who calls. */
  private Function<HttpRequest, CompletionStage<HttpResponse>> by(
      Caller caller, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return !guard.isOn()
        ? handler
        : request -> {
          CALLER.set(caller);
          try {
            return handler.apply(request);
          } finally {
            CALLER.set(Caller.UNKNOWN);
          }
        };
  }
}
