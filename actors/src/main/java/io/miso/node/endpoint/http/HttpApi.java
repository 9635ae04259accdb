package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Allow;
import akka.http.scaladsl.model.Uri;
import akka.util.ByteString;
import io.miso.crdt.Value;
import io.miso.node.endpoint.call.Calls;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.NodeOperations;
import io.miso.node.security.Caller;
import io.miso.node.security.Guard;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.settings.OwnHostNames;
import io.miso.node.transport.ConnectionGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers all requests to the functions' port that are not gRPC calls. Thread-safe. */
public final class HttpApi {
  private static final int IDEMPOTENCY_HEAP_PERCENT = 5;

  private final NodeSettings settings;
  private final NodeOperations node;
  private final Guard guard;
  private final Calls calls;
  private final NodeClock clock;
  private final LimitCounts limits;
  private final boolean isOpen;
  private final Names names;
  private final Watches watches;
  private volatile @Nullable Parts parts;
  private volatile @Nullable HttpResponse document;

  /** Created at the first request, so that the API does not slow down startup. */
  private record Parts(Routes routes, BrowserGuard browsers, IdempotencyKeys keys) {}

  public HttpApi(
      NodeSettings settings,
      NodeOperations node,
      Guard guard,
      Calls calls,
      ConnectionGuard connections,
      NodeClock clock,
      LimitCounts limits) {
    this.settings = settings;
    this.node = node;
    this.guard = guard;
    this.calls = calls;
    this.clock = clock;
    this.limits = limits;
    this.isOpen = !guard.isOn() || settings.security().isOpenTo(OpenTo.FUNCTIONS);
    this.names = new Names(settings.limits().nameBytes(), limits);
    this.watches = new Watches(settings, guard, connections, limits);
  }

  /** Returns true if the path starts with {@code /v1}. */
  public static boolean hasPathOf(HttpRequest request) {
    Uri.Path path = path(request);
    return path.startsWithSlash()
        && !path.tail().isEmpty()
        && "v1".equals(path.tail().head());
  }

  /** Answers a request for which {@link #hasPathOf} is true. The stage never fails. */
  public CompletionStage<HttpResponse> answer(HttpRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(this::route)
        .exceptionally(failure -> Problem.of(failure).response());
  }

  /** Returns the path of a request's route, with its variables in braces; null if there is no such route. */
  public @Nullable String routeOf(HttpRequest request) {
    List<Route> found = parts().routes().find(segments(request));
    return found.isEmpty() ? null : "/v1/" + String.join("/", found.get(0).template());
  }

  /** Returns the response to a request that is neither a gRPC call nor under {@code /v1}. */
  public static HttpResponse misdirected(boolean isGrpcPath) {
    String hint = "the HTTP/JSON API is under /v1, and " + OpenApi.PATH + " describes it";
    Problem problem = isGrpcPath
        ? new Problem(
            ProblemType.UNSUPPORTED_MEDIA_TYPE,
            "this path is a gRPC method, and needs the content type application/grpc; " + hint)
        : new Problem(ProblemType.NOT_FOUND, "no such route; " + hint);
    return problem.response();
  }

  /**
   * Returns the rejection of a gRPC-Web call that a page makes after DNS rebinding; empty for any other call. A page on another origin cannot send
   * gRPC's content types, because the node allows no CORS preflight.
   */
  public Optional<HttpResponse> rejectRebinding(HttpRequest request) {
    try {
      if (BrowserGuard.hasOrigin(request) && needsBrowserGuard(request)) {
        parts().browsers().checkHost(request);
      }
      return Optional.empty();
    } catch (Problem problem) {
      return Optional.of(problem.response());
    }
  }

  /** Frees the memory of expired idempotency keys. */
  public void sweep() {
    Parts present = parts;
    if (present != null) {
      present.keys().sweep();
    }
  }

  /** Ends all watches, because the node is shutting down or handing over. */
  public void leave() {
    watches.leave();
  }

  private CompletionStage<HttpResponse> route(HttpRequest request) {
    calls.checkHeaders(request);
    if (needsBrowserGuard(request)) {
      parts().browsers().check(request);
    }
    List<String> segments = segments(request);
    if (segments.equals(List.of(OpenApi.FILE))) {
      return CompletableFuture.completedStage(
          request.method().equals(HttpMethods.GET)
              ? document()
              : wrongMethod(request, List.of(HttpMethods.GET)));
    }
    List<Route> routes = parts().routes().at(segments);
    for (Route route : routes) {
      if (route.method().equals(request.method())) {
        Caller caller = calls.admitted(request);
        return calls.withBody(
            request, caller, body -> perform(request, route, segments, caller, body));
      }
    }
    return CompletableFuture.completedStage(
        wrongMethod(request, routes.stream().map(Route::method).toList()));
  }

  /** A page has no valid token unless the operator gave it one. */
  private boolean needsBrowserGuard(HttpRequest request) {
    return isOpen
        && (!guard.isOn()
            || guard.caller(header(request, "authorization").orElse("")).isNobody());
  }

  private CompletionStage<HttpResponse> perform(
      HttpRequest http, Route route, List<String> segments, Caller caller, ByteString body) {
    checkNames(route, segments);
    EntityTags.check(route, http);
    Request request = new Request(
        http,
        route,
        segments,
        RequestArguments.of(route, http, body),
        caller,
        guard.guarded(node.forClient(new Object()), () -> caller));
    String refusal = guard.mayUse(caller, request.function());
    if (refusal != null) {
      throw new Problem(ProblemType.NOT_ALLOWED, refusal);
    }
    Supplier<CompletionStage<HttpResponse>> handler = () -> route.handler().apply(request);
    Optional<String> key = header(http, IdempotencyKeys.HEADER.name());
    // A caller that cannot write must neither see stored responses nor occupy keys.
    if (key.isEmpty()
        || route.kind() != Route.Kind.WRITE
        || !guard.mayChange(caller, request.function())) {
      return handler.get();
    }
    List<String> target = new ArrayList<>(segments);
    target.add(route.method().value());
    target.addAll(EntityTags.texts(http));
    if (!route.bodies().isEmpty()) {
      target.add(http.getUri().rawQueryString().orElse(""));
      target.add(http.entity().getContentType().mediaType().toString());
    }
    Parameter<String> header = IdempotencyKeys.HEADER;
    return parts()
        .keys()
        .once(
            request.function(),
            header.type().decoder().decode(Value.of(key.get()), header.name()),
            IdempotencyKeys.Digest.of(target, body),
            guard.provenName(caller),
            handler);
  }

  private void checkNames(Route route, List<String> segments) {
    for (int i = 0; i < segments.size(); i++) {
      String variable = route.template().get(i);
      if (variable.startsWith("{")) {
        String field = variable.substring(1, variable.length() - 1);
        RequestArguments.requireUtf8(field, segments.get(i));
        names.faultOf(segments.get(i)).ifPresent(fault -> {
          throw Problem.invalid(field, fault);
        });
      }
    }
  }

  private static HttpResponse wrongMethod(HttpRequest request, List<HttpMethod> routed) {
    List<HttpMethod> allowed = new ArrayList<>(routed);
    if (routed.contains(HttpMethods.GET)) {
      allowed.add(HttpMethods.HEAD);
    }
    String detail = "this route does not support " + request.method().value() + "; use "
        + String.join(" or ", routed.stream().map(HttpMethod::value).toList());
    return new Problem(ProblemType.METHOD_NOT_ALLOWED, detail)
        .response()
        .addHeader(Allow.create(allowed.toArray(HttpMethod[]::new)));
  }

  /** Returns the decoded segments after {@code /v1}. A doubled or final slash gives an empty segment, which no route matches. */
  private static List<String> segments(HttpRequest request) {
    List<String> segments = new ArrayList<>();
    for (Uri.Path rest = path(request).tail().tail(); !rest.isEmpty(); rest = rest.tail()) {
      if (rest.head() instanceof String segment) {
        segments.set(segments.size() - 1, segment);
      } else {
        segments.add("");
      }
    }
    return segments;
  }

  private static Uri.Path path(HttpRequest request) {
    return ((akka.http.scaladsl.model.HttpRequest) request).uri().path();
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }

  private HttpResponse document() {
    HttpResponse built = document;
    if (built == null) {
      built = Responses.small(OpenApi.document(parts().routes().all(), !isOpen));
      document = built;
    }
    return built;
  }

  private Parts parts() {
    Parts present = parts;
    return present == null ? createParts() : present;
  }

  private synchronized Parts createParts() {
    Parts present = parts;
    if (present == null) {
      long keyBytes = Runtime.getRuntime().maxMemory() / 100 * IDEMPOTENCY_HEAP_PERCENT;
      present = new Parts(
          new Routes(settings, names, watches, clock, limits),
          new BrowserGuard(new OwnHostNames(settings)),
          new IdempotencyKeys(
              limits
                  .clientMemory()
                  .open(keyBytes, keyBytes * settings.security().requestBytesPercent() / 100),
              settings.sessions().resumeTime(),
              clock));
      parts = present;
    }
    return present;
  }
}
