package io.miso.app.console;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Location;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.RedisPort;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console at {@code /console}, and its data. Only its history is recorded before the
 * first request, so the console does not slow down startup.
 */
public final class NodePage {
  private static final String ADDRESS = "/console";
  private static final String DATA = ADDRESS + "/data/";

  private final NodeSettings settings;
  private @Nullable MisoNode node;
  private @Nullable RedisPort redis;
  private @Nullable StatusPoller poller;
  private @Nullable Parts parts;

  /** The handlers, created at the first request. */
  private record Parts(Callers callers, Optional<MisoNode> node, Optional<PageData> data) {}

  public NodePage(NodeSettings settings) {
    this.settings = settings;
  }

  /** Sets the node once it has started, and begins to record its history unless the console is off. */
  public synchronized void shows(MisoNode started) {
    node = started;
    poller = new StatusPoller(started, new History(this::redisCommands));
    if (settings.console().access() != NodeSettings.Console.Access.NONE) {
      poller.start();
    }
    parts = null;
  }

  /** Adds the node's Redis port. */
  public synchronized void include(RedisPort port) {
    redis = port;
    parts = null;
  }

  /** Returns whether a path belongs to the console. */
  public static boolean has(String path) {
    return path.equals("/") || path.equals(ADDRESS) || path.startsWith(ADDRESS + "/");
  }

  public CompletionStage<HttpResponse> answer(HttpRequest request) {
    Parts now = parts();
    return now.callers()
        .refusal(request)
        .or(() -> now.node().flatMap(shown -> Answers.refusalOfOperator(shown, request)))
        .map(NodePage::done)
        .orElseGet(() -> answer(request, now.data()))
        .thenApply(Answers::withProtection);
  }

  private synchronized long redisCommands() {
    return redis == null ? 0 : redis.context().statistics().commandsSinceStart();
  }

  private synchronized Parts parts() {
    if (parts == null) {
      Optional<MisoNode> shown = Optional.ofNullable(node);
      parts = new Parts(
          new Callers(settings),
          shown,
          shown.map(each ->
              new PageData(each, Optional.ofNullable(redis), Objects.requireNonNull(poller))));
    }
    return parts;
  }

  private static CompletionStage<HttpResponse> answer(
      HttpRequest request, Optional<PageData> data) {
    String path = request.getUri().path();
    if (path.startsWith(DATA)) {
      return data.map(known -> known.answer(path.substring(DATA.length()), request.getUri()))
          .orElseGet(
              () -> done(Answers.text(StatusCodes.SERVICE_UNAVAILABLE, "the node is starting")));
    }
    if (path.equals("/") || path.equals(ADDRESS + "/")) {
      // Relative, so that it works behind a proxy that adds a path prefix.
      String page = path.equals("/") ? "console" : "../console";
      return done(
          HttpResponse.create().withStatus(StatusCodes.SEE_OTHER).addHeader(Location.create(page)));
    }
    return done(PageFile.at(path.substring(ADDRESS.length()))
        .map(PageFile::answer)
        .orElseGet(
            () -> Answers.text(StatusCodes.NOT_FOUND, "not found; the console is at " + ADDRESS)));
  }

  private static CompletionStage<HttpResponse> done(HttpResponse answer) {
    return CompletableFuture.completedFuture(answer);
  }
}
