package io.miso.node.transport;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.NotUsed;
import akka.dispatch.Dispatchers;
import akka.grpc.GrpcClientSettings;
import akka.japi.Pair;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.ReplicationServiceClient;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.security.NodeTls;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import io.miso.node.transport.PeerDoors.Door;
import io.miso.surroundings.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.Duration;

/** Streams between nodes. Each starts as a bidirectional call of Akka gRPC, and may move to a direct connection. */
public final class GrpcPeerTransport implements PeerTransport {
  /**
   * The HTTP/2 receive window of an uplink, which allows 10 MB/s at a round-trip time of 400 ms. It
   * is fixed, because gRPC would otherwise send a ping after each message to estimate it.
   */
  private static final int UPLINK_WINDOW_BYTES = 4 << 20;

  private final Materializer materializer;
  private final NodeSettings settings;
  private final Executor blocking;
  private final CompletableFuture<Integer> boundPort = new CompletableFuture<>();
  private final @Nullable NodeTls tls;
  private final @Nullable PeerDoors doors;
  private final Set<FrameQueue> encrypted = ConcurrentHashMap.newKeySet();
  private volatile CompletableFuture<Function<PeerStream, StreamHandler>> acceptor =
      new CompletableFuture<>();

  /** Null if all streams stay on gRPC. */
  private volatile @Nullable DirectPeers direct;

  /** Creates a transport that does not authenticate peers. */
  public GrpcPeerTransport(Materializer materializer, NodeSettings settings) {
    this(materializer, settings, null);
  }

  /**
   * Creates the transport of one node.
   *
   * @param tls null if peers are not authenticated
   */
  public GrpcPeerTransport(
      Materializer materializer, NodeSettings settings, @Nullable NodeTls tls) {
    this.materializer = materializer;
    this.settings = settings;
    this.tls = tls;
    this.doors = tls == null ? null : new PeerDoors(tls, settings);
    this.blocking =
        materializer.system().dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
  }

  /** Enables direct connections. Call this before {@link #bound}. */
  public void use(DirectPeers connections) {
    direct = connections;
  }

  /** Sets the port once the server is listening. */
  public void bound(int port) {
    boundPort.complete(port);
  }

  @Override
  public PeerStream dial(Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler) {
    FrameQueue queue = newQueue(address.toString());
    DialledStream stream = new DialledStream(queue);
    runBlocking(() -> open(address, hello, handler, queue, stream), handler);
    return stream;
  }

  @Override
  public PeerStream dialUplink(
      Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler) {
    FrameQueue queue = newQueue(address.toString());
    runBlocking(
        () -> {
          queue.send(hello.apply(ownAddressForDialling(address)));
          call(
              new Door(address, tls != null),
              handler,
              queue,
              builder -> builder.flowControlWindow(UPLINK_WINDOW_BYTES));
        },
        handler);
    return queue;
  }

  @Override
  public Optional<SitePermit> ownPermit() {
    return tls == null ? Optional.empty() : tls.ownPermit();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the handler gets the failure
  private void runBlocking(Runnable step, StreamHandler handler) {
    CompletableFuture.runAsync(step, blocking).exceptionally(error -> {
      handler.onClosed(error);
      return null;
    });
  }

  @Override
  public void acceptWith(Function<PeerStream, StreamHandler> handlers) {
    if (!acceptor.complete(handlers)) {
      acceptor = CompletableFuture.completedFuture(handlers);
    }
  }

  @Override
  public Seed ownAddressTowards(Seed peer) {
    return new Seed(OwnAddress.inAnswerTo(peer, settings), boundPort.join());
  }

  /** Throws if the peer cannot be dialled. */
  private Seed ownAddressForDialling(Seed peer) {
    return new Seed(OwnAddress.towards(peer, settings), boundPort.join());
  }

  /**
   * Accepts a peer's stream. A stream that arrives before node discovery has started waits for it,
   * because a rejection would delay the peer for longer.
   */
  Source<PeerFrame, NotUsed> exchange(Source<PeerFrame, NotUsed> in, Dialler peer) {
    @Nullable Function<PeerStream, StreamHandler> ready = acceptor.getNow(null);
    return ready == null
        ? Source.completionStageSource(acceptor.thenApply(later -> accept(in, peer, later)))
            .mapMaterializedValue(source -> NotUsed.getInstance())
        : accept(in, peer, ready);
  }

  private Source<PeerFrame, NotUsed> accept(
      Source<PeerFrame, NotUsed> in, Dialler peer, Function<PeerStream, StreamHandler> handlers) {
    FrameQueue queue = newQueue(peer.address());
    SSLSession session = peer.session();
    boolean isEncrypted = session != null;
    if (session != null) {
      queue.limitTo(NodeTls.permitOf(session));
    }
    DirectPeers offers = direct;
    StreamHandler handler;
    if (offers == null) {
      handler = handlers.apply(queue);
    } else if (isEncrypted) {
      handler = offers.offering(queue, boundPort.join(), requireNonNull(tls), handlers);
    } else {
      handler = offers.offering(queue, offers.grpcPort(), null, handlers);
    }
    consume(in, handler, queue, isEncrypted);
    return queue.frames();
  }

  private FrameQueue newQueue(String remote) {
    return new FrameQueue(materializer, remote, FrameQueue.maxBytes(settings.replication()));
  }

  /** Closes all authenticated streams, so that their peers must authenticate again. */
  public void askAnew() {
    encrypted.forEach(FrameQueue::close);
    Optional.ofNullable(direct).ifPresent(DirectPeers::closeEncrypted);
  }

  private void open(
      Seed address,
      Function<Seed, PeerFrame> hellos,
      StreamHandler handler,
      FrameQueue queue,
      DialledStream stream) {
    Seed own = ownAddressForDialling(address);
    Door door = door(address, own);
    PeerFrame hello = hellos.apply(own);
    DirectPeers offers = direct;
    if (offers == null || !offers.isWorthTrying(door.address())) {
      queue.send(hello);
      call(door, handler, queue);
      return;
    }
    PeerFrame.Builder asking = hello.toBuilder();
    asking.getHelloBuilder().setDialledPort(door.address().port());
    queue.send(asking.build());
    Consumer<Redirect> follow = redirect -> {
      queue.close();
      runBlocking(() -> follow(offers, redirect, door, hello, handler, stream), handler);
    };
    call(door, new RedirectAwareHandler(handler, follow), queue);
  }

  private void follow(
      DirectPeers offers,
      Redirect redirect,
      Door door,
      PeerFrame hello,
      StreamHandler handler,
      DialledStream stream) {
    Runnable fallBack = () -> {
      FrameQueue again = newQueue(stream.remote());
      stream.moveTo(again, hello);
      call(door, handler, again);
    };
    offers
        .follow(
            door.address(), redirect, door.isEncrypted() ? requireNonNull(tls) : null, opened -> {
              stream.moveTo(opened, hello);
              return handler;
            })
        .thenAccept(isDirect -> {
          if (!isDirect) {
            runBlocking(fallBack, handler);
          }
        });
  }

  private void call(Door door, StreamHandler handler, FrameQueue queue) {
    call(door, handler, queue, UnaryOperator.identity());
  }

  private void call(
      Door door,
      StreamHandler handler,
      FrameQueue queue,
      UnaryOperator<NettyChannelBuilder> tuning) {
    ReplicationServiceClient client =
        ReplicationServiceClient.create(clientSettings(door, queue, tuning), materializer.system());
    try {
      consume(client.exchange(queue.frames()), handler, queue, door.isEncrypted())
          .whenComplete((done, error) -> client.close());
    } catch (IllegalStateException nodeHasStopped) {
      client.close();
      throw nodeHasStopped;
    }
  }

  private Door door(Seed address, Seed own) {
    try {
      return doors == null ? new Door(address, false) : doors.find(address, own);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletionStage<Done> consume(
      Source<PeerFrame, NotUsed> in, StreamHandler handler, FrameQueue queue, boolean isEncrypted) {
    if (isEncrypted) {
      encrypted.add(queue);
      queue.encrypted();
    }
    // The kill switch follows the handler, so the stream ends even if a frame's handling never
    // completes.
    Pair<UniqueKillSwitch, CompletionStage<Done>> running = in.mapAsync(
            1, frame -> handler.onFrame(frame).thenApply(done -> Done.getInstance()))
        .viaMat(KillSwitches.single(), Keep.right())
        .toMat(Sink.ignore(), Keep.both())
        .run(materializer);
    queue.closesWith(running.first());
    return running.second().whenComplete((done, error) -> {
      encrypted.remove(queue);
      // Notify the handler first. Otherwise the peer counts as connected until the failure detector
      // suspects it.
      PeerFaultException fault = queue.fault();
      handler.onClosed(fault == null ? PeerFaults.in(error) : fault);
      queue.close();
    });
  }

  private GrpcClientSettings clientSettings(
      Door door, FrameQueue queue, UnaryOperator<NettyChannelBuilder> tuning) {
    Seed address = door.address();
    int maxFrame = (int) Math.min(Integer.MAX_VALUE, settings.replication().maxFrameBytes());
    return GrpcClientSettings.connectToServiceAt(
            address.host(), address.port(), materializer.system())
        .withTls(door.isEncrypted())
        // A peer stream is long-lived, whatever default deadline this actor system has.
        .withDeadline(Duration.Inf())
        .withChannelBuilderOverrides(builder ->
            // Akka gRPC's own builder has no authority with this grpc-java.
            protectedAs(
                    door,
                    queue,
                    Route.to(
                        address.host(),
                        address.port(),
                        tuning.apply(NettyChannelBuilder.forTarget(Route.TARGET))))
                .maxInboundMessageSize(maxFrame));
  }

  /** Returns a channel of the kind that peers use, for {@link ClientWarmUp}. */
  static ManagedChannel plaintextChannel(String host, int port) {
    return Route.to(host, port, NettyChannelBuilder.forTarget(Route.TARGET))
        .usePlaintext()
        .build();
  }

  private NettyChannelBuilder protectedAs(
      Door door, FrameQueue queue, NettyChannelBuilder builder) {
    return tls != null && door.isEncrypted()
        ? builder.sslContext(context(tls)).intercept(new PermitReader(queue))
        : builder.usePlaintext();
  }

  private static SslContext context(NodeTls tls) {
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
          .keyManager(tls.keys())
          .trustManager(tls.trust())
          .protocols(NodeTls.VERSION)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM does not support TLS 1.3", e);
    }
  }
}
