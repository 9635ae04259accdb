package io.miso.node.endpoint;

import akka.actor.ActorSystem;
import akka.grpc.ServiceDescription;
import akka.grpc.javadsl.ServerReflection;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RequestEntity;
import akka.http.scaladsl.model.HttpEntity;
import akka.japi.function.Function;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.transport.ConnectionGuard;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Server reflection by Akka gRPC, which implements version v1alpha. Version v1 has the same
 * messages under another name, so it is served too.
 */
final class ReflectionEndpoint implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final long serialVersionUID = 1;

  static final String V1 = "grpc.reflection.v1.ServerReflection";
  static final String V1_ALPHA = "grpc.reflection.v1alpha.ServerReflection";

  /** The total size of one stream's requests, each of which has only a name or two. */
  private static final long MOST_BYTES = 1 << 20;

  /** The heap that the stages of one reflection stream take. */
  private static final long HEAP_PER_STREAM = 32 << 10;

  private final transient Collection<ServiceDescription> services;
  private final transient ConnectionGuard connections;
  private final transient ActorSystem system;
  private transient @Nullable Function<HttpRequest, CompletionStage<HttpResponse>> alpha;

  ReflectionEndpoint(
      Collection<ServiceDescription> services, ConnectionGuard connections, ActorSystem system) {
    this.services = services;
    this.connections = connections;
    this.system = system;
  }

  /** Creates the service at its first use, because clients wait for the node's start. */
  private synchronized Function<HttpRequest, CompletionStage<HttpResponse>> alpha() {
    if (alpha == null) {
      alpha = ServerReflection.create(services, system);
    }
    return alpha;
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    String method = request.getUri().path().substring(request.getUri().path().lastIndexOf('/'));
    connections.charge(request, HEAP_PER_STREAM);
    return alpha()
        .apply(request
            .withUri(request.getUri().path("/" + V1_ALPHA + method))
            .withEntity(limited(request)))
        .thenApply(response -> charged(request, response));
  }

  /** Responses are far larger than requests, need no token, and pile up if the client does not read. */
  private HttpResponse charged(HttpRequest request, HttpResponse response) {
    if (!(response.entity() instanceof HttpEntity.Chunked entity)) {
      return response;
    }
    return response.withEntity(new HttpEntity.Chunked(
        entity.contentType(),
        entity
            .chunks()
            .asJava()
            .takeWhile(part -> connections.charge(request, part.data().size()))
            .asScala()));
  }

  /** Fails a stream that exceeds the limit, with a status. */
  private static RequestEntity limited(HttpRequest request) {
    AtomicLong left = new AtomicLong(MOST_BYTES);
    return HttpEntities.createChunked(
        request.entity().getContentType(), request.entity().getDataBytes().map(bytes -> {
          if (left.addAndGet(-bytes.length()) < 0) {
            throw Statuses.tooLarge(
                "request", "exceeds the limit of " + MOST_BYTES + " bytes per reflection stream");
          }
          return bytes;
        }));
  }
}
