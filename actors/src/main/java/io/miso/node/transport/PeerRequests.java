package io.miso.node.transport;

import akka.grpc.javadsl.GrpcExceptionHandler;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.util.ByteString;
import io.miso.grpc.replication.v1.ReplicationService;
import io.miso.grpc.replication.v1.ReplicationServiceHandlerFactory;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.surroundings.Address;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Handles peers' requests to open a stream, and rejects frames above this node's limit. */
public final class PeerRequests implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final long serialVersionUID = 1;

  private final transient GrpcPeerTransport transport;
  private final transient Materializer materializer;
  private final long maxFrameBytes;
  private final transient LimitCounts limits;
  private final boolean isEncrypted;

  /** Creates the handler for unauthenticated peers. */
  public PeerRequests(
      GrpcPeerTransport transport,
      Materializer materializer,
      long maxFrameBytes,
      LimitCounts limits) {
    this(transport, materializer, maxFrameBytes, limits, false);
  }

  /**
   * Creates the handler for one port.
   *
   * @param isEncrypted whether the port authenticates its peers
   */
  public PeerRequests(
      GrpcPeerTransport transport,
      Materializer materializer,
      long maxFrameBytes,
      LimitCounts limits,
      boolean isEncrypted) {
    this.isEncrypted = isEncrypted;
    this.transport = transport;
    this.materializer = materializer;
    this.maxFrameBytes = maxFrameBytes;
    this.limits = limits;
  }

  /**
   * Creates a handler per stream, which knows its peer's address. Streams are rare, so that is
   * cheap.
   */
  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    Optional<RemoteAddress> remote = request.getAttribute(AttributeKeys.remoteAddress);
    @Nullable
    SSLSession session = isEncrypted
        ? request.getAttribute(AttributeKeys.sslSession).orElseThrow().getSession()
        : null;
    Dialler peer = new Dialler(remote.map(PeerRequests::text).orElse("a peer"), session);

    ReplicationService service = in -> transport.exchange(in, peer);
    return ReplicationServiceHandlerFactory.partial(
            service,
            ReplicationService.name,
            materializer,
            GrpcExceptionHandler.defaultMapper(),
            materializer.system())
        .apply(limited(request));
  }

  private HttpRequest limited(HttpRequest request) {
    FrameLimit limit = new FrameLimit(
        maxFrameBytes,
        () -> limits.refusedBy(Limit.FRAME_BYTES),
        what -> new CompletionException(new PeerFaultException(what)));
    return request.withEntity(HttpEntities.createChunked(
        request.entity().getContentType(),
        limit.failIfTruncated(
            request.entity().getDataBytes().map((ByteString bytes) -> limit.checked(bytes)))));
  }

  private static String text(RemoteAddress address) {
    return address
        .getAddress()
        .map(ip -> new Address(ip.getHostAddress(), address.getPort()).toString())
        .orElse("a peer");
  }
}
