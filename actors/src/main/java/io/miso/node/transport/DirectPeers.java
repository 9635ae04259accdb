package io.miso.node.transport;

import io.miso.direct.DirectDialer;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.SocketLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves unencrypted streams between nodes from gRPC to direct connections, before the handshake. Thread-safe. */
public final class DirectPeers {

  private static final Logger LOG = LoggerFactory.getLogger(DirectPeers.class);

  /** On a slow link, a failed attempt and the fallback together may exceed the handshake's timeout. */
  private static final long RETRY_AFTER_MS = 60_000;

  private final DirectServer server;
  private final Supplier<SocketLoop> loop;
  private final NodeSettings.Replication settings;
  private final NodeClock clock;
  private final LimitCounts limits;
  private final Map<Seed, Long> failedAtMs = new ConcurrentHashMap<>();

  /** @param loop returns the event loop for a connection */
  public DirectPeers(
      DirectServer server,
      Supplier<SocketLoop> loop,
      NodeSettings.Replication settings,
      NodeClock clock,
      LimitCounts limits) {
    this.server = server;
    this.loop = loop;
    this.settings = settings;
    this.clock = clock;
    this.limits = limits;
  }

  boolean isWorthTrying(Seed address) {
    failedAtMs.values().removeIf(atMs -> clock.steadyMillis() - atMs > RETRY_AFTER_MS);
    return !failedAtMs.containsKey(address);
  }

  /** Follows a redirect. Blocks. Returns false if the stream has to stay on gRPC. */
  boolean follow(Seed address, Redirect redirect, Function<PeerStream, StreamHandler> handlers) {
    try {
      server.adopt(
          DirectDialer.connect(InetAddress.getByName(address.host()), redirect),
          loop.get(),
          channel -> new DirectPeerStream(channel, address.toString(), settings, limits, handlers));
      return true;
    } catch (IOException e) {
      LOG.debug("no direct connection to {}; using gRPC: {}", address, e.toString());
      failedAtMs.put(address, clock.steadyMillis());
      return false;
    }
  }

  /** Returns the handler of an accepted gRPC stream. It answers a Hello with a redirect if the peer accepts one. */
  StreamHandler offering(PeerStream accepted, Function<PeerStream, StreamHandler> handlers) {
    StreamHandler overGrpc = handlers.apply(accepted);
    return new StreamHandler() {
      private boolean isFirst = true;
      private boolean isRedirected;

      @Override
      public CompletionStage<?> onFrame(PeerFrame frame) {
        if (isFirst && frame.hasHello()) {
          Optional<Redirect> redirect = server.redirect(
              frame.getHello().getDialledPort(),
              loop,
              channel ->
                  new DirectPeerStream(channel, accepted.remote(), settings, limits, handlers));
          isRedirected = redirect.isPresent();
          redirect.ifPresent(offer -> {
            accepted.send(PeerFrame.newBuilder().setRedirect(offer).build());
            accepted.close();
          });
        }
        isFirst = false;
        return isRedirected ? CompletableFuture.completedStage(null) : overGrpc.onFrame(frame);
      }

      @Override
      public void onClosed(@Nullable Throwable cause) {
        overGrpc.onClosed(isRedirected ? null : cause);
      }
    };
  }
}
