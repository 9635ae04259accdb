package io.miso.node.security;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Materializer;
import com.typesafe.config.ConfigFactory;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.NodeCalls;
import io.miso.node.TestNodes;
import io.miso.node.endpoint.Servers;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.transport.ConnectionGuard;
import io.miso.node.transport.Descriptors;
import io.miso.node.transport.GrpcPeerTransport;
import io.miso.node.transport.PeerDoor;
import io.miso.node.transport.PeerRequests;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node's transport with a security directory, but without the node. It ends with its actor system. */
final class TlsTransport {
  private static final NodeSettings SETTINGS = TestNodes.settings("");
  private static final Descriptors DESCRIPTORS = Descriptors.ofProcess(0, NodeClock.system());

  private final ActorSystem<?> system;
  private final NodeTls tls;

  TlsTransport(ActorSystem<?> system, Path files) {
    this.system = system;
    this.tls = new NodeTls(
        new SecurityFiles(files, false, InstantSource.system()), InstantSource.system());
  }

  /** Returns a transport for dialling. Its dials to another port than this one probe both. */
  GrpcPeerTransport withPeerPort(int port) {
    GrpcPeerTransport transport =
        new GrpcPeerTransport(Materializer.matFromSystem(system), SETTINGS, tls);
    transport.bound(port);
    return transport;
  }

  /** Opens a peer port, and returns its address. */
  Seed listen(Function<PeerStream, StreamHandler> acceptor) throws Exception {
    GrpcPeerTransport transport = withPeerPort(0);
    transport.acceptWith(acceptor);
    LimitCounts limits = new LimitCounts();
    ConnectionGuard guard = ConnectionGuard.tls(tls, SETTINGS.connections(), 1 << 30, limits);
    ServerSettings server = Servers.grpc(
        SETTINGS.connections(),
        Servers.withoutPings(ConfigFactory.load("miso-server.conf")),
        guard,
        DESCRIPTORS,
        limits);
    PeerRequests requests =
        new PeerRequests(transport, Materializer.matFromSystem(system), 1 << 20, limits, true);
    int port = NodeCalls.result(Http.get(system)
            .newServerAt("127.0.0.1", 0)
            .withSettings(server)
            .enableHttps(guard.context())
            .bind(new PeerDoor(requests, tls, "edge")))
        .localAddress()
        .getPort();
    return new Seed("127.0.0.1", port);
  }

  static StreamHandler handler(
      Consumer<PeerFrame> onFrame, Consumer<@Nullable Throwable> onClosed) {
    return new StreamHandler() {
      @Override
      public CompletionStage<?> onFrame(PeerFrame frame) {
        onFrame.accept(frame);
        return CompletableFuture.completedFuture(frame);
      }

      @Override
      public void onClosed(@Nullable Throwable cause) {
        onClosed.accept(cause);
      }
    };
  }
}
