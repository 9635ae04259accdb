package io.miso.node.transport;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.SslSessionInfo;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.japi.function.Function;
import io.miso.grpc.replication.v1.ReplicationService;
import io.miso.node.security.NodeTls;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The port for peers with certificates, which serves only replication. Each stream is authenticated
 * again, because its certificate may have been revoked or may have expired since the connection
 * opened.
 */
public final class PeerDoor implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final long serialVersionUID = 1;

  private final transient PeerRequests streams;
  private final transient NodeTls tls;

  /** {@code miso doctor} reads the cluster name from it. */
  private final transient HttpResponse notFound;

  public PeerDoor(PeerRequests streams, NodeTls tls, String cluster) {
    this.notFound = HttpResponse.create()
        .withStatus(StatusCodes.NOT_FOUND)
        .addHeader(RawHeader.create(
            NodeTls.CLUSTER_HEADER, URLEncoder.encode(cluster, StandardCharsets.UTF_8)));
    this.streams = streams;
    this.tls = tls;
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    if (!request.getUri().path().startsWith("/" + ReplicationService.name + "/")) {
      return CompletableFuture.completedFuture(notFound);
    }
    boolean isNode = request
        .getAttribute(AttributeKeys.sslSession)
        .map(SslSessionInfo::getSession)
        .filter(tls::isNode)
        .isPresent();
    return isNode
        ? streams.apply(request)
        : CompletableFuture.completedFuture(
            HttpResponse.create().withStatus(StatusCodes.FORBIDDEN));
  }
}
