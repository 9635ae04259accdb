package io.miso.node.endpoint;

import akka.actor.ActorSystem;
import akka.grpc.GrpcServiceException;
import akka.grpc.ServiceDescription;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.Uri;
import akka.japi.function.Function;
import akka.stream.Materializer;
import io.miso.grpc.middleware.EWFlagService;
import io.miso.grpc.middleware.GCounterService;
import io.miso.grpc.middleware.PNCounterService;
import io.miso.grpc.middleware.StatefulObjectService;
import io.miso.grpc.replication.v1.ReplicationService;
import io.miso.grpc.session.v1.SessionService;
import io.miso.node.endpoint.call.Calls;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.endpoint.http.HttpApi;
import io.miso.node.endpoint.service.UnaryServices;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.NodeOperations;
import io.miso.node.security.Guard;
import io.miso.node.session.Sessions;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.SocketLoop;
import io.miso.node.storage.Storage;
import io.miso.node.transport.ConnectionGuard;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Combines all services of a node into one HTTP handler, which routes by the first path segment.
 */
public final class NodeServices implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final long serialVersionUID = 1;

  /** Services whose requests are decoded as they stream in. */
  private static final Set<String> STREAMED = Set.of(
      SessionService.name,
      ReplicationService.name,
      ReflectionEndpoint.V1,
      ReflectionEndpoint.V1_ALPHA);

  /** Services whose responses are always small. */
  private static final Set<String> SMALL_REPLIES = Set.of(
      PNCounterService.name, GCounterService.name, EWFlagService.name, StatefulObjectService.name);

  /** The media subtypes that Akka gRPC supports. */
  private static final Set<String> GRPC_SUBTYPES = Set.of(
      "grpc", "grpc+proto", "grpc-web", "grpc-web+proto", "grpc-web-text", "grpc-web-text+proto");

  private final transient Map<String, Function<HttpRequest, CompletionStage<HttpResponse>>> byName =
      new HashMap<>();
  private final transient Health health = new Health();
  private final transient ObservedCalls observed = new ObservedCalls();
  private final transient Sessions sessions;
  private final transient Calls calls;
  private final transient HttpApi http;
  private final transient ActorSystem system;

  public NodeServices(
      NodeSettings settings,
      NodeOperations node,
      Guard guard,
      Supplier<FunctionView> view,
      Supplier<Optional<Storage>> storage,
      Sessions sessions,
      Function<HttpRequest, CompletionStage<HttpResponse>> replication,
      ConnectionGuard connections,
      NodeClock clock,
      Materializer mat,
      LimitCounts limits,
      DirectServer direct,
      Supplier<SocketLoop> loops) {
    this.sessions = sessions;
    this.system = mat.system();
    this.calls = new Calls(settings, guard, connections::authenticate, clock, mat, limits);
    this.http = new HttpApi(settings, node, guard, calls, connections, clock, limits);
    Map<ServiceDescription, Function<HttpRequest, CompletionStage<HttpResponse>>> services =
        UnaryServices.of(
            settings,
            calls.operations(node),
            calls.operationsOfCaller(node),
            calls.forOperators(view),
            calls.forOperators(storage),
            mat,
            limits);
    services.put(
        SessionService.description,
        new SessionRequests(
            sessions, calls, settings.limits().requestBytes(), mat, limits, direct, loops));
    services.put(ReplicationService.description, replication);
    services.put(HealthEndpoint.DESCRIPTION, new HealthEndpoint(health, byName.keySet(), mat));
    services.forEach(
        (service, handler) -> byName.put(service.name(), checked(service.name(), handler)));
    ReflectionEndpoint reflection = new ReflectionEndpoint(services.keySet(), connections, system);
    byName.put(ReflectionEndpoint.V1, reflection);
    byName.put(ReflectionEndpoint.V1_ALPHA, reflection);
  }

  private Function<HttpRequest, CompletionStage<HttpResponse>> checked(
      String service, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    if (STREAMED.contains(service)) {
      return handler;
    }
    Function<HttpRequest, CompletionStage<HttpResponse>> bounded =
        SMALL_REPLIES.contains(service) ? handler : calls.bounded(handler);
    // Health checks need no token.
    return service.equals(HealthEndpoint.NAME) ? calls.open(bounded) : calls.guarded(bounded);
  }

  /** Sets the status of the health service, unless the node has left. */
  public void setServing(boolean isServing) {
    health.setServing(isServing);
  }

  /** Makes the health service report that the node is not serving, and refuses new sessions. */
  public void leave() {
    health.leave();
    http.leave();
    sessions.leave();
  }

  /** Frees the memory of expired idempotency keys. */
  public void sweep() {
    http.sweep();
  }

  /** Sets the observer of unary calls, or removes it if null. */
  public void tell(@Nullable CallObserver observer) {
    observed.tell(observer);
  }

  /** Returns the number of sessions. */
  public int sessions() {
    return sessions.count();
  }

  /**
   * Ends the long-lived streams once their calls in flight are answered, because the node continues
   * in another process.
   */
  public CompletionStage<Void> moveOut() {
    health.leave();
    http.leave();
    return sessions.moveOut();
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    String service = service(request);
    Function<HttpRequest, CompletionStage<HttpResponse>> handler = byName.get(service);
    if (handler == null) {
      return HttpApi.hasPathOf(request)
          ? observed.answer(http, request)
          : CompletableFuture.completedFuture(notFound(request));
    }
    Optional<HttpResponse> rejection = rejection(request);
    if (rejection.isPresent()) {
      return CompletableFuture.completedFuture(rejection.get());
    }
    try {
      calls.checkHeaders(request);
    } catch (GrpcServiceException e) {
      return CompletableFuture.completedFuture(Statuses.response(e, system));
    }
    @Nullable
    UnaryOperator<HttpResponse> ended = STREAMED.contains(service) ? null : observed.began(request);
    CompletionStage<HttpResponse> answer = Calls.applied(handler, request)
        .exceptionally(failure -> Statuses.response(failure, system));
    return ended == null ? answer : answer.thenApply(ended);
  }

  /** Rejects a request to a gRPC service that is not a gRPC call, or that a web page made. Browsers use HTTP/2 only with TLS. */
  private Optional<HttpResponse> rejection(HttpRequest request) {
    if (!GRPC_SUBTYPES.contains(request.entity().getContentType().mediaType().subType())) {
      return Optional.of(HttpApi.misdirected(true));
    }
    return request.protocol().equals(HttpProtocols.HTTP_1_1)
        ? http.rejectRebinding(request)
        : Optional.empty();
  }

  private HttpResponse notFound(HttpRequest request) {
    if (!request.entity().getContentType().mediaType().subType().startsWith("grpc")) {
      return HttpApi.misdirected(false);
    }
    String path = request.getUri().path();
    return Statuses.response(
        Statuses.unimplemented("unknown service in '" + path + "'; this node's services are "
            + String.join(", ", new TreeSet<>(byName.keySet()))),
        system);
  }

  /**
   * Returns the first of exactly two path segments. It uses the parsed path, because the string
   * form would be encoded again for every request.
   */
  private static String service(HttpRequest request) {
    Uri.Path path = ((akka.http.scaladsl.model.HttpRequest) request).uri().path();
    if (!path.startsWithSlash()
        || path.tail().isEmpty()
        || !(path.tail().head() instanceof String service)) {
      return "";
    }
    Uri.Path rest = path.tail().tail();
    return rest.startsWithSlash()
            && !rest.tail().isEmpty()
            && rest.tail().tail().isEmpty()
        ? service
        : "";
  }
}
