package io.miso.app.daemon;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.settings.ServerSettings;
import akka.japi.function.Function;
import akka.management.javadsl.AkkaManagement;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Tcp;
import io.miso.app.console.NodePage;
import io.miso.app.terminal.UserFailure;
import io.miso.node.endpoint.HeadRequests;
import io.miso.node.endpoint.http1.Http1Layer;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The HTTP endpoint: {@code /alive} and {@code /ready} of Akka Management, {@code /metrics}, and the page at {@code /console}. */
final class Management {
  private static final String FULL =
      "OK, but the heap is full: rejecting writes that need more memory (miso.limits.heap)";

  /**
   * A console request names a function, an object and a CRDT, and each byte may be escaped as
   * three.
   */
  private static final int LONGEST_URI = 8 * 1024;

  /** Kubernetes needs seconds to route to a ready pod, which can pass while the node starts. */
  static final String READY_OR_RESTARTING = "/ready?or=restarting";

  private static final Duration IDLE_TIME = Duration.ofMinutes(1);

  private Management() {}

  /**
   * Binds the endpoint, which stops with the actor system. {@link NodeHealth} decides when it
   * reports ready.
   *
   * @param connections the server's connection settings
   * @param port 0 picks a free port
   * @param metrics serves {@code /metrics}
   * @param page serves {@code /console}
   * @return the bound {@code host:port}
   * @throws UserFailure if the port cannot be bound
   */
  static String start(
      ActorSystem<?> system,
      ServerSettings connections,
      String host,
      int port,
      Metrics metrics,
      NodePage page) {
    ServerSettings settings = connections
        .withRemoteAddressAttribute(true)
        .withParserSettings(connections.getParserSettings().withMaxUriLength(LONGEST_URI));
    Function<HttpRequest, CompletionStage<HttpResponse>> handler = telling(
        NodeHealth.of(system.classicSystem()),
        metrics,
        page,
        AkkaManagement.get(system).getRoutes().function(system));
    try {
      Tcp.ServerBinding binding = Tcp.get(system)
          .bind(
              host,
              port,
              settings.getBacklog(),
              settings.getSocketOptions(),
              false,
              Optional.of(IDLE_TIME))
          .to(Sink.foreach(connection -> serve(connection, settings, handler, system)))
          .run(system)
          .toCompletableFuture()
          .join();
      return new Address(host, binding.localAddress().getPort()).toString();
    } catch (CompletionException e) {
      throw new UserFailure(
          "cannot listen on %s for management (%s): stop the process that uses the port, or set MISO_MANAGEMENT_PORT (0 picks a free port)"
              .formatted(new Address(host, port), innermost(e).getMessage()),
          e);
    }
  }

  /** Assembles the server by hand, because only this way can a stage see the raw bytes. */
  private static void serve(
      Tcp.IncomingConnection connection,
      ServerSettings settings,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      ActorSystem<?> system) {
    Http1Layer.flow(
            HeadRequests.asGet(handler),
            Optional.of(connection.remoteAddress()),
            settings,
            system.classicSystem())
        .join(RequestSizeLimit.create())
        .join(connection.flow())
        .run(system);
  }

  /** Routes with a plain function, because Akka's Java directives would slow down startup. */
  private static Function<HttpRequest, CompletionStage<HttpResponse>> telling(
      NodeHealth health,
      Metrics metrics,
      NodePage page,
      Function<HttpRequest, CompletionStage<HttpResponse>> checks) {
    return request -> {
      if (request.getUri().path().equals("/metrics")) {
        return metrics.answer(request);
      }
      if (NodePage.has(request.getUri().path())) {
        return page.answer(request);
      }
      if (health.isRestarting()
          && request.getUri().toRelative().toString().equals(READY_OR_RESTARTING)) {
        return CompletableFuture.completedFuture(
            HttpResponse.create().withEntity("OK, but the node is restarting"));
      }
      return checks.apply(request).thenApply(answer -> switch (request.getUri().path()) {
        case "/alive" -> explained(answer, health.livenessFailure());
        case "/ready" ->
          answer.status().isSuccess() && health.isFull()
              ? answer.withEntity(FULL)
              : explained(answer, health.readinessFailure());
        default -> answer;
      });
    };
  }

  /** Akka Management names only the class of a failed check. */
  private static HttpResponse explained(HttpResponse answer, Optional<String> failure) {
    return answer.status().equals(StatusCodes.INTERNAL_SERVER_ERROR) && failure.isPresent()
        ? answer.withEntity("Not Healthy: " + failure.get())
        : answer;
  }

  private static Throwable innermost(Throwable failure) {
    Throwable innermost = failure;
    for (@Nullable Throwable each = failure; each != null; each = each.getCause()) {
      innermost = each;
    }
    return innermost;
  }
}
