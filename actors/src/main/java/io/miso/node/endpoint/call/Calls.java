package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.util.ByteString;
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
 * Checks a node's calls, from their headers to the size of the response, and tells services who the
 * caller is. A request is complete before its handler sees it, so the handler calls the service
 * immediately on the same thread. Work that a service does later on another thread runs as an
 * unauthenticated caller.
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
    // ConnectionGuard bounds the sum of these, so they need no share of the functions' account.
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
   * Authenticates the sender of a request.
   *
   * @throws NotAllowedException if authentication is required and fails
   */
  public Caller admitted(HttpRequest request) {
    @Nullable
    HttpHeader header = guard.isOn() ? request.getHeader(AUTHORIZATION).orElse(null) : null;
    Caller caller = guard.caller(header == null ? "" : header.value());
    guard.admit(caller);
    onAdmitted.accept(request);
    return caller;
  }

  /**
   * Returns the node's operations, restricted to the permissions of the current thread's caller.
   */
  public NodeOperations operations(NodeOperations node) {
    return guard.guarded(node, CALLER::get);
  }

  /**
   * Returns a supplier that binds the node's operations to the current caller, for use later or on
   * other threads.
   */
  public Supplier<NodeOperations> operationsOfCaller(NodeOperations node) {
    return () -> {
      Caller caller = CALLER.get();
      return guard.guarded(node, () -> caller);
    };
  }

  /** Restricts a supplier to operators. */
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
   * Checks the headers of any request.
   *
   * @throws GrpcServiceException if they are too large
   */
  public void checkHeaders(HttpRequest request) {
    limits.checkHeaders(request);
  }

  /** Wraps a handler with the limit on response size. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> bounded(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request ->
        handler.apply(request).thenApply(response -> limits.checked(request, response));
  }

  /** Wraps a handler with authentication and the per-function limits. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> guarded(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> {
      Caller caller = admitted(request);
      String function = guard.provenName(caller);
      return counted(function, () -> answered(body, request, function, by(caller, handler)));
    };
  }

  /** Reads the body of an {@linkplain #admitted admitted} request that is not a gRPC call, and handles it within the same limits. */
  public CompletionStage<HttpResponse> withBody(
      HttpRequest request,
      Caller caller,
      java.util.function.Function<ByteString, CompletionStage<HttpResponse>> handler) {
    String function = guard.provenName(caller);
    return counted(function, () -> body.answeredUnframed(request, function, handler));
  }

  /** Wraps a handler that needs no authentication. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> open(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> answered(openBody, request, "", handler);
  }

  /** Calls a handler, and turns any exception into a failed stage. */
  public static CompletionStage<HttpResponse> applied(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler, HttpRequest request) {
    try {
      return handler.apply(request);
    } catch (Exception e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** Reads and checks the whole request before it calls the handler. */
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
    // A copy, so that the cleanup of the call still runs if the deadline completes the response.
    CompletableFuture<HttpResponse> answer = begun.copy();
    waiting.add(answer, deadline);
    return answer;
  }

  /**
   * Handles a call, unless its function has too many calls in flight.
   *
   * @param function empty if the function is unknown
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

  /** Wraps a handler so that it runs with the caller set for its thread. */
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
