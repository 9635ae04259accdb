package io.miso.node.transport;

import io.miso.direct.DirectDialer;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.security.NodeTls;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.SocketLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves streams between nodes from gRPC to direct connections, before their Hellos are handled. A stream with TLS authenticates again there. Thread-safe. */
public final class DirectPeers {

  private static final Logger LOG = LoggerFactory.getLogger(DirectPeers.class);

  /** On a slow link, a failed attempt and the fallback together may exceed the handshake's timeout. */
  private static final long RETRY_AFTER_MS = 60_000;

  private static final int CONNECT_MS = 2_000;

  /** A stream keeps its transport, so one lost packet or one pause of the peer must not leave it on gRPC. */
  private static final int DIAL_ATTEMPTS = 3;

  /** @param isRepeated false for a single failure, which a restart or a network partition also causes */
  private record Failure(long atMs, boolean isRepeated) {}

  private final DirectServer server;
  private final Supplier<SocketLoop> loop;
  private final NodeSettings.Replication settings;
  private final NodeClock clock;
  private final LimitCounts limits;
  private final Map<Seed, Failure> failures = new ConcurrentHashMap<>();
  private final Set<DirectPeerStream> encrypted = ConcurrentHashMap.newKeySet();

  /** Counts the calls of {@link #closeEncrypted}. */
  private final AtomicLong trustVersion = new AtomicLong();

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
    failures.values().removeIf(each -> clock.steadyMillis() - each.atMs() > RETRY_AFTER_MS);
    Failure last = failures.get(address);
    return last == null || !last.isRepeated();
  }

  /**
   * Follows a redirect. Blocks until it is connected. The result is false if the stream has to stay on gRPC.
   *
   * @param tls null if the redirect came without TLS
   */
  CompletionStage<Boolean> follow(
      Seed address,
      Redirect redirect,
      @Nullable NodeTls tls,
      Function<PeerStream, StreamHandler> handlers) {
    CompletionStage<Void> served;
    try {
      served = server.serve(
          tls == null
              ? connect(InetAddress.getByName(address.host()), redirect)
              : connectAgain(address, redirect),
          service(tls == null ? null : tls::forDialling, address.toString(), handlers));
    } catch (IOException e) {
      served = CompletableFuture.failedStage(e);
    }
    return served.handle((done, failure) -> {
      if (failure != null) {
        LOG.info(
            "no direct connection to {}; using gRPC until the next reconnection: {}",
            address,
            failure.toString());
        failures.compute(address, (same, last) -> new Failure(clock.steadyMillis(), last != null));
      } else {
        failures.remove(address);
      }
      return failure == null;
    });
  }

  /** An attempt that times out has not used the ticket. */
  private static SocketChannel connect(InetAddress host, Redirect redirect) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return DirectDialer.connect(host, redirect);
      } catch (SocketTimeoutException e) {
        if (attempt == DIAL_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Presents a ticket at the peer port. That needs no greeting, because the ticket came from the same address, and TLS follows. */
  private static SocketChannel connectAgain(Seed address, Redirect redirect) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.socket().connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MS);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      if (channel.write(redirect.getTicket().asReadOnlyByteBuffer())
          < redirect.getTicket().size()) {
        throw new ProtocolException("the ticket is too long");
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private DirectServer.Service service(
      @Nullable Supplier<SSLEngine> tls,
      String remote,
      Function<PeerStream, StreamHandler> handlers) {
    long version = trustVersion.get();
    return new DirectServer.Service(tls, loop, channel -> {
      DirectPeerStream stream = new DirectPeerStream(channel, remote, settings, limits, handlers);
      if (stream.isEncrypted()) {
        encrypted.add(stream);
        var unused = channel.whenClosed().thenRun(() -> encrypted.remove(stream));
        if (version != trustVersion.get()) {
          stream.refuse(new IOException("the security files changed during the TLS handshake"));
        }
      }
      return stream;
    });
  }

  /** Closes the streams with TLS, including those whose handshake may still use the previous security files. */
  void closeEncrypted() {
    trustVersion.incrementAndGet();
    encrypted.forEach(DirectPeerStream::close);
  }

  int grpcPort() {
    return server.grpcPort();
  }

  /**
   * Returns the handler of an accepted gRPC stream. It answers a Hello with a redirect if the peer accepts one.
   *
   * @param port the port of the stream. A peer that has dialled another one came through a tunnel or proxy.
   * @param tls null if the stream is not encrypted
   */
  StreamHandler offering(
      PeerStream accepted,
      int port,
      @Nullable NodeTls tls,
      Function<PeerStream, StreamHandler> handlers) {
    StreamHandler overGrpc = handlers.apply(accepted);
    return new StreamHandler() {
      private boolean isFirst = true;
      private boolean isRedirected;

      @Override
      public CompletionStage<?> onFrame(PeerFrame frame) {
        if (isFirst && frame.hasHello() && frame.getHello().getDialledPort() == port) {
          Optional<Redirect> redirect = server.redirect(
              service(tls == null ? null : tls::ofCaller, accepted.remote(), handlers));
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
