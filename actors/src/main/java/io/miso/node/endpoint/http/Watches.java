package io.miso.node.endpoint.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.watch.SentEntries;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.WatchedNames;
import io.miso.node.security.Guard;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.transport.ConnectionGuard;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The routes of watches, and the register of the open ones. Thread-safe. */
final class Watches {
  private static final Parameter<Boolean> NEW_ENTRIES = Parameter.optional(
      "newEntries",
      JsonType.BOOLEAN,
      "Omits the entries of a log that the watch has already sent.");

  private final Guard guard;
  private final ClientMemory.Account sentEntriesBudget;
  private final ConnectionGuard connections;
  private final LimitCounts refusals;
  private final int maxPerOwner;
  private final Duration checkInterval;

  /** The callbacks that wake the open watches, by the function in the caller's token. */
  private final Map<String, Set<Runnable>> open = new HashMap<>();

  private volatile boolean isLeaving;

  Watches(NodeSettings settings, Guard guard, ConnectionGuard connections, LimitCounts refusals) {
    this.guard = guard;
    this.sentEntriesBudget = SentEntries.account(refusals.clientMemory());
    this.connections = connections;
    this.refusals = refusals;
    this.maxPerOwner = settings.sessions().watches();
    this.checkInterval = settings.functions().checkInterval();
  }

  List<Route> routes() {
    return List.of(
        route(
            "watch",
            List.of(Route.FUNCTION, Route.OBJECT, Route.TYPE, Route.NAME, "watch"),
            Types.ALL,
            "Streams the value and its changes as server-sent events.",
            List.of(NEW_ENTRIES),
            request -> new WatchedNames.One(request.name(), request.type())),
        route(
            "watchObject",
            List.of(Route.FUNCTION, Route.OBJECT, "watch"),
            List.of(),
            "Streams the object's values and their changes as server-sent events.",
            List.of(ObjectRoutes.PREFIX, NEW_ENTRIES),
            request -> {
              String prefix = request.arguments().get(ObjectRoutes.PREFIX, "");
              return prefix.isEmpty()
                  ? new WatchedNames.Everything(true)
                  : new WatchedNames.Prefix(prefix, true);
            }));
  }

  Route route(
      String id,
      List<String> template,
      List<CrdtType> types,
      String summary,
      List<Parameter<?>> parameters,
      Function<Request, WatchedNames> names) {
    return new Route(
        id,
        HttpMethods.GET,
        template,
        types,
        summary,
        Route.Kind.WATCH,
        parameters,
        WatchEvents.schema(),
        request -> CompletableFuture.completedStage(respond(request, names.apply(request))));
  }

  /** The stream registers itself once it runs, because a response to a closed connection may never run. */
  private HttpResponse respond(Request request, WatchedNames names) {
    checkCapacity(request);
    Source<ByteString, ?> events = Source.fromGraph(new WatchStream(this, request, names));
    ContentType type = MediaTypes.TEXT_EVENT_STREAM.toContentType();
    return HttpResponse.create()
        .addHeader(RawHeader.create("Cache-Control", "no-store"))
        // Otherwise nginx holds the events back until its buffer is full.
        .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
        .withEntity(
            request.http().protocol().equals(HttpProtocols.HTTP_1_0)
                ? HttpEntities.createCloseDelimited(type, events)
                : HttpEntities.createChunked(type, events));
  }

  private synchronized void checkCapacity(Request request) {
    if (isLeaving) {
      throw new NodeLeftException();
    }
    if (open.getOrDefault(owner(request), Set.of()).size() >= maxPerOwner) {
      throw new Problem(
          ProblemType.BUSY,
          "watch limit reached: " + maxPerOwner + " HTTP watches are open "
              + refusals.refusedBy(Limit.WATCHES));
    }
  }

  /** Registers a watch, or throws if there are too many or the node is leaving. */
  synchronized void add(Request request, Runnable wake) {
    checkCapacity(request);
    open.computeIfAbsent(owner(request), first -> new HashSet<>()).add(wake);
  }

  synchronized void remove(Request request, Runnable wake) {
    open.computeIfPresent(owner(request), (owner, watches) -> {
      watches.remove(wake);
      return watches.isEmpty() ? null : watches;
    });
  }

  private String owner(Request request) {
    return guard.provenName(request.caller());
  }

  /** Throws if a watch must end, because the node is leaving or its token has expired or been revoked. */
  void checkStillAllowed(Request request) {
    if (isLeaving) {
      throw new NodeLeftException();
    }
    String refusal = guard.leave(request.caller(), request.function());
    if (refusal != null) {
      throw new Problem(ProblemType.UNAUTHENTICATED, refusal);
    }
  }

  /** Adds heap to the account of the watch's connection, or releases it if the amount is negative. */
  void charge(Request request, long bytes) {
    var unused = connections.charge(request.http(), bytes);
  }

  /** Returns null if the client wants the whole last page of a log in each event. */
  @Nullable
  SentEntries sentEntries(Request request) {
    return request.arguments().get(NEW_ENTRIES, false) ? new SentEntries(sentEntriesBudget) : null;
  }

  Duration checkInterval() {
    return checkInterval;
  }

  /** Ends all watches, and rejects new ones. */
  synchronized void leave() {
    isLeaving = true;
    open.values().forEach(watches -> watches.forEach(Runnable::run));
  }
}
