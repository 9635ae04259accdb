package io.miso.node;

import akka.actor.typed.ActorSystem;
import akka.grpc.GrpcServiceException;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.japi.function.Function;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.grpc.Status;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.actor.EventLoops;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.NodeGuardian;
import io.miso.node.actor.NodeSystem;
import io.miso.node.discovery.AkkaFinder;
import io.miso.node.discovery.MdnsFinder;
import io.miso.node.endpoint.HeadRequests;
import io.miso.node.endpoint.NodeServices;
import io.miso.node.endpoint.Servers;
import io.miso.node.engine.heap.HeapWatch;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.membership.PeerFinder;
import io.miso.node.membership.SeedFinder;
import io.miso.node.operation.NodeOperations;
import io.miso.node.security.Guard;
import io.miso.node.security.NodeTls;
import io.miso.node.session.Sessions;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Connections;
import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.settings.SettingsFiles;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.PeerPort;
import io.miso.node.socket.SocketLoop;
import io.miso.node.storage.Storage;
import io.miso.node.storage.StoredNode;
import io.miso.node.storage.pages.HeapCollector;
import io.miso.node.storage.pages.PageSweeper;
import io.miso.node.storage.space.DiskWatch;
import io.miso.node.transport.ClientWarmUp;
import io.miso.node.transport.ConnectionGuard;
import io.miso.node.transport.Descriptors;
import io.miso.node.transport.DirectPeers;
import io.miso.node.transport.GrpcPeerTransport;
import io.miso.node.transport.Http1Server;
import io.miso.node.transport.Listening;
import io.miso.node.transport.OpenConnections;
import io.miso.node.transport.PeerDoor;
import io.miso.node.transport.PeerRequests;
import io.miso.node.trigger.HttpWebhooks;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node. It binds the port first, because the port is announced to peers, then starts the
 * actors, and then opens the services.
 */
final class NodeLauncher {
  private static final Logger LOG = LoggerFactory.getLogger(MisoNode.class);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  private final NodeSettings settings;
  private final NodeSystem system;
  private final NodeStorage nodeStorage;
  private final CompletableFuture<NodeServices> services = new CompletableFuture<>();
  private final CompletableFuture<Lives> started = new CompletableFuture<>();
  private final LimitCounts limits = new LimitCounts();
  private final Descriptors descriptors;
  private final Runnable withheld;
  private final long launchedAtMs;
  private final ConnectionGuard functionConnections;

  private NodeLauncher(
      NodeSettings settings,
      NodeSystem system,
      NodeStorage nodeStorage,
      Runnable withheld,
      long launchedAtMs) {
    this.launchedAtMs = launchedAtMs;
    this.nodeStorage = nodeStorage;
    this.settings = settings;
    this.system = system;
    this.withheld = withheld;
    this.functionConnections = ConnectionGuard.plaintext(
        !settings.security().isOpenTo(OpenTo.FUNCTIONS),
        settings.connections(),
        Runtime.getRuntime().maxMemory(),
        limits);
    this.descriptors =
        Descriptors.ofProcess(settings.connections().freeDescriptors(), NodeClock.system());
  }

  /**
   * Starts a node in an actor system. If the start fails, all its resources are released.
   *
   * @param early first receives the actor system and the settings for a server for probes
   * @param withheld runs if another node owns the data directory and does not hand it over
   */
  static MisoNode start(
      NodeSettings settings,
      Supplier<NodeSystem> system,
      BiConsumer<ActorSystem<?>, ServerSettings> early,
      Runnable withheld) {
    long launchedAtMs = NodeClock.system().steadyMillis();
    NodeStorage storage = new NodeStorage(settings.storage(), NodeClock.system());
    try {
      // On an actor's thread, Akka would answer an incompatible protobuf-java by ending the JVM.
      var unused = PeerFrame.getDescriptor();
      storage.begin();
      return new NodeLauncher(settings, system.get(), storage, withheld, launchedAtMs)
          .startOrUndo(early);
    } catch (ConfigException.Missing e) {
      throw new NodeStartException(e.getMessage() + ". " + SettingsFiles.MERGE_ADVICE, e);
    } catch (LinkageError e) {
      throw new NodeStartException(
          "a library is missing or has an incompatible version (see docs/frameworks.md): "
              + (e.getCause() == null ? e : e.getCause()),
          e);
    } finally {
      storage.abandon();
    }
  }

  private MisoNode startOrUndo(BiConsumer<ActorSystem<?>, ServerSettings> early) {
    try {
      early.accept(system.system(), besideGrpc());
      return start();
    } catch (RuntimeException | LinkageError e) {
      undo(e);
      throw e;
    }
  }

  private ServerSettings besideGrpc() {
    return Servers.management(
        settings.connections(), system.system().settings().config(), descriptors, limits);
  }

  /** Waits for the actor system, so that the caller can retry or exit at once. */
  private void undo(Throwable failure) {
    var unused = started.thenAccept(Lives::stop);
    descriptors.close();
    try {
      await(system.end(), "the actor system did not stop", forFunctions());
    } catch (NodeStartException e) {
      failure.addSuppressed(e);
    }
  }

  private MisoNode start() {
    NodeSecurity security = new NodeSecurity(settings);
    @Nullable NodeTls tls = security.tls();
    GrpcPeerTransport transport = new GrpcPeerTransport(system.streams(), settings, tls);
    ServerBinding binding = bind();
    DirectServer direct = new DirectServer(
        settings,
        binding.localAddress().getPort(),
        functionConnections.maxConnections(),
        NodeClock.system(),
        () -> !descriptors.areShort(),
        limits.clientMemory());
    Listening listening = new Listening(
        binding, Optional.empty(), Optional.empty(), List.of(functionConnections), direct);
    try {
      bind(direct);
      if (settings.direct().port().isPresent()) {
        transport.use(new DirectPeers(
            direct,
            EventLoops.of(system.system())::ofPeers,
            settings.replication(),
            NodeClock.system(),
            limits));
      }
      if (tls != null) {
        listening = withPeerPort(listening, tls, transport);
      }
      security.keepUpToDate(system, transport);
      return start(transport, listening, security);
    } catch (RuntimeException | LinkageError e) {
      var unused = listening.unbind();
      listening.close();
      throw e;
    }
  }

  private MisoNode start(GrpcPeerTransport transport, Listening listening, NodeSecurity security) {
    int port = listening.address().getPort();
    transport.bound(listening.peerPort());
    if (nodeStorage.isRecovering() && expectsPeers()) {
      ClientWarmUp.connectTo(listening.address());
    }
    NodeAssembly node = assemble(transport, port, listening.peerPort());
    logStart(port, listening.peerPort());
    security.warn();
    node.setAside().load();
    begin(node);
    Lives lives = await(started, "the actors of the node did not start", forFunctions());
    settings.direct().socket().ifPresent(socket -> bind(listening.direct(), socket));
    String host = host();
    String address = new Address(host, port).toString();
    Guard guard = security.guard();
    LocalOperations operations =
        new LocalOperations(lives, new StatusReport(lives, address, () -> security.status(guard)));
    NodeServices served = new NodeServices(
        settings,
        operations,
        guard,
        () -> lives.node().directory().view(),
        () -> lives.node().storage(),
        sessions(lives, operations, guard, address),
        settings.security().isOn() && !settings.security().isOpenTo(OpenTo.PEERS)
            ? request -> CompletableFuture.failedFuture(
                new GrpcServiceException(Status.PERMISSION_DENIED.withDescription(
                    "this cluster requires node certificates; peers must connect to port "
                        + listening.peerPort() + " (see docs/security.md)")))
            : plaintextPeers(transport),
        functionConnections,
        node.clock(),
        system.streams(),
        node.limits(),
        listening.direct(),
        nextLoop());
    system.every(
        HeapWatch.INTERVAL,
        new HeapWatch(
            node.heap(),
            settings.limits().heapPercent(),
            settings.limits().memoryBytes(),
            node.clock()));
    node.storage().ifPresent(storage -> watchDisk(storage, lives));
    system.every(settings.functions().checkInterval(), served::sweep);
    system.every(LOOK_INTERVAL, descriptors::look);
    lives.over().thenRun(descriptors::close);
    system.every(LOOK_INTERVAL, listening::tick);
    lives.over().thenRun(listening::close);
    services.complete(served);
    HandOver handOver = new HandOver(
        system,
        settings.storage(),
        listening.address(),
        OpenConnections.ofGrpc(settings.connections().most(), descriptors, limits));
    return new MisoNode(
        system, lives, operations, served, listening, host, guard, handOver, descriptors);
  }

  /** Ignores mDNS, which is on by default. A single node never loads gRPC's client. */
  private boolean expectsPeers() {
    return !settings.discovery().seeds().isEmpty()
        || !List.of(DiscoveryMethod.CONFIG, DiscoveryMethod.MDNS)
            .containsAll(settings.discovery().methods());
  }

  private void watchDisk(Storage storage, Lives lives) {
    DiskWatch watch = new DiskWatch(
        settings.storage(),
        storage.sizes(),
        lives.node().crdts()::functions,
        lives.heap().functions());
    PollingThread.start("miso-disk", DiskWatch.INTERVAL, lives.over(), watch);
    HeapCollector collector = new HeapCollector(
        () -> lives.heap().functions().fullness().isFull(), lives.node().clock());
    PollingThread.start(
        "miso-pages", PageSweeper.INTERVAL, lives.over(), () -> storage.sweepPages(collector));
  }

  private void logStart(int port, int peerPort) {
    NodeSettings.Storage storage = settings.storage();
    LOG.info(
        "node {} listens on {}{}; {}",
        settings.nodeName(),
        new Address(host(), port),
        peerPort == port ? "" : ", and for peers on port " + peerPort,
        storage.mode() == NodeSettings.Storage.Mode.NONE
            ? "data is in memory only: a restart loses any data that no peer has"
            : "data is kept in " + storage.directory() + ", storage mode "
                + storage.mode().name().toLowerCase(Locale.ROOT));
  }

  /** Spreads connections over the event loops. */
  private Supplier<SocketLoop> nextLoop() {
    EventLoops loops = EventLoops.of(system.system());
    AtomicInteger next = new AtomicInteger();
    return () ->
        loops.sockets(Math.floorMod(next.getAndIncrement(), settings.engine().eventLoops()));
  }

  private String host() {
    return settings.advertisedHost().isEmpty() ? settings.grpcHost() : settings.advertisedHost();
  }

  /** Returns the address at which other processes and containers on this machine reach the port. */
  private Address reachedAt(int port) {
    try {
      boolean isEverywhere = InetAddress.getByName(host()).isAnyLocalAddress();
      return new Address(isEverywhere ? InetAddress.getLocalHost().getHostAddress() : host(), port);
    } catch (UnknownHostException e) {
      return new Address(host(), port);
    }
  }

  private void begin(NodeAssembly node) {
    try {
      system.begin(NodeGuardian.create(
          node,
          started,
          EventLoops.of(system.system()),
          new HttpWebhooks(settings.triggers(), node.clock())));
    } catch (RuntimeException | LinkageError e) {
      node.storage().ifPresent(Storage::close);
      throw e;
    }
  }

  private NodeAssembly assemble(GrpcPeerTransport transport, int port, int peerPort) {
    // Before the storage opens, because the time of a recovery or a handover depends on the data.
    StartupPace pace =
        new StartupPace(Duration.ofMillis(NodeClock.system().steadyMillis() - launchedAtMs));
    Optional<NodeStorage.Opened> opened = nodeStorage.open(reachedAt(port), withheld);
    Optional<Storage> storage = opened.map(NodeStorage.Opened::storage);
    try {
      NodeAssembly node = NodeAssembly.of(
          storage.map(Storage::node).orElseGet(() -> StoredNode.inMemory(NodeId.random())),
          storage,
          settings,
          NodeClock.system(),
          new SecureRandom(),
          transport,
          id -> finders(id, peerPort),
          limits);
      node.firstRound().setPace(pace);
      if (opened.isPresent() && opened.get().wasHandedOver()) {
        Set<String> upToDate = new HashSet<>(node.kept().copies().functions());
        // During the handover, the peers' writes have not waited for this node.
        upToDate.removeAll(settings.functions().waitForNear());
        node.firstRound().areUpToDate(upToDate);
      }
      return node;
    } catch (RuntimeException | LinkageError e) {
      storage.ifPresent(Storage::close);
      throw e;
    }
  }

  private Sessions sessions(Lives lives, NodeOperations operations, Guard guard, String address) {
    // A resent write must find the records that the event loops are installing.
    CompletableFuture<Void> installed = new CompletableFuture<>();
    lives.objects().afterRunningWork(() -> installed.complete(null));
    CompletableFuture.anyOf(installed, lives.over().toCompletableFuture()).join();
    SecureRandom random = new SecureRandom();
    Sessions sessions = new Sessions(
        lives::id,
        lives.node().incarnation(),
        address,
        settings,
        operations,
        guard,
        lives.clock(),
        random::nextLong,
        lives.node().storage().map(Storage::sessions).orElse(SessionsOnDisk.NONE),
        lives.current().router()::recordingEpoch,
        lives.node().limits());
    system.every(settings.functions().checkInterval(), sessions::sweep);
    return sessions;
  }

  private ServerBinding bind() {
    Config http = settings.security().isOn() || settings.site().name().isEmpty()
        ? system.serverSettings()
        : Servers.withRarePings(system.serverSettings());
    return await(
        serve(forFunctions(), functionConnections, http, this::handle),
        "cannot listen",
        forFunctions());
  }

  /** A port in use is not fatal, because the image sets a fixed one, and several containers may share a network. */
  private void bind(DirectServer direct) {
    if (settings.direct().port().isEmpty()) {
      return;
    }
    int port = settings.direct().port().getAsInt();
    try {
      direct.bind(settings.grpcHost(), port);
    } catch (IOException e) {
      Place place = new Place(settings.grpcHost(), port, "MISO_DIRECT_PORT", "MISO_GRPC_HOST");
      LOG.warn(
          "clients, and peers without certificates, will use gRPC, which is slower: cannot listen for direct connections{}",
          place.describe(e));
    }
  }

  /** Must follow the opening of the data directory, because the node that hands it over has the same socket until then. */
  private static void bind(DirectServer direct, Path socket) {
    try {
      direct.bind(socket);
    } catch (IOException e) {
      throw new NodeStartException(
          "cannot listen on the Unix socket " + socket + " (" + e.getMessage()
              + "); set MISO_SOCKET to a free path in an existing directory",
          e);
    }
  }

  private Listening withPeerPort(Listening others, NodeTls tls, GrpcPeerTransport transport) {
    Place place = new Place(
        settings.security().host(), settings.security().port(), "MISO_PEER_PORT", "MISO_PEER_HOST");
    boolean isShared = settings.direct().port().isPresent();
    Place ofGrpc = isShared ? place.onLoopback() : place;
    ConnectionGuard guard =
        ConnectionGuard.tls(tls, settings.connections(), Runtime.getRuntime().maxMemory(), limits);
    PeerDoor door = new PeerDoor(peerRequests(transport, true), tls, settings.clusterName());
    ServerBinding grpc = await(
        serve(
            ofGrpc,
            guard,
            Servers.withoutPings(system.serverSettings()),
            request -> door.apply(guard.withOrigin(request))),
        "cannot listen for peers",
        ofGrpc);
    return new Listening(
        others.functions(),
        Optional.of(grpc),
        isShared ? Optional.of(share(place, grpc, guard, others.direct())) : Optional.empty(),
        List.of(functionConnections, guard),
        others.direct());
  }

  private PeerPort share(
      Place place, ServerBinding grpc, ConnectionGuard guard, DirectServer direct) {
    try {
      PeerPort port = new PeerPort(
          new InetSocketAddress(place.host(), place.port()),
          grpc.localAddress(),
          direct,
          guard.maxConnections(),
          this::admitsConnection);
      guard.setBehind(port);
      return port;
    } catch (IOException | UnresolvedAddressException e) {
      var unused = grpc.unbind();
      throw new NodeStartException("cannot listen for peers" + place.describe(e), e);
    }
  }

  private boolean admitsConnection() {
    if (descriptors.areShort()) {
      var unused = limits.refusedBy(Limit.FREE_DESCRIPTORS);
      return false;
    }
    return true;
  }

  private CompletionStage<ServerBinding> serve(
      Place place,
      ConnectionGuard guard,
      Config http,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    system.every(LOOK_INTERVAL, guard::sweep);
    Duration idleTime = settings.connections().idleTime();
    if (!idleTime.equals(Connections.FOR_EVER)) {
      system.every(LOOK_INTERVAL, () -> guard.closeIdle(idleTime));
    }
    ServerSettings server = Servers.grpc(settings.connections(), http, guard, descriptors, limits);
    return Http.get(system.system())
        .newServerAt(place.host(), place.port())
        .withSettings(server)
        .enableHttps(guard.context())
        .withMaterializer(system.streams())
        .bind(Http1Server.around(HeadRequests.asGet(handler), guard, server, system.streams()));
  }

  /** Serves peers without certificates. If that is allowed, they need no token either. */
  private Function<HttpRequest, CompletionStage<HttpResponse>> plaintextPeers(
      GrpcPeerTransport transport) {
    PeerRequests peers = peerRequests(transport, false);
    return request -> {
      functionConnections.authenticate(request);
      return peers.apply(request);
    };
  }

  private PeerRequests peerRequests(GrpcPeerTransport transport, boolean isEncrypted) {
    return new PeerRequests(
        transport, system.streams(), settings.replication().maxFrameBytes(), limits, isEncrypted);
  }

  /**
   * Holds requests until the actors have started. A rejected peer would consider this node absent.
   */
  private CompletionStage<HttpResponse> handle(HttpRequest request) throws Exception {
    NodeServices ready = services.getNow(null);
    return ready == null
        ? services.thenCompose(started -> apply(started, request))
        : ready.apply(request);
  }

  private static CompletionStage<HttpResponse> apply(NodeServices services, HttpRequest request) {
    try {
      return services.apply(request);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private List<PeerFinder> finders(NodeId id, int port) {
    List<PeerFinder> finders = new ArrayList<>();
    for (DiscoveryMethod method : settings.discovery().methods()) {
      if (method.equals(DiscoveryMethod.CONFIG)) {
        if (!settings.discovery().seeds().isEmpty()) {
          finders.add(SeedFinder.ofOthers(settings.discovery().seeds(), new Seed(host(), port)));
        }
      } else if (!method.equals(DiscoveryMethod.MDNS)) {
        finders.add(new AkkaFinder(system.system(), method, settings.discovery(), port));
      }
    }
    if (settings.discovery().methods().contains(DiscoveryMethod.MDNS)) {
      finders.add(MdnsFinder.start(settings, id, port));
    }
    return finders;
  }

  /** An address to bind, with the names of the settings that configure it. */
  private record Place(String host, int port, String portSetting, String hostSetting) {

    Place onLoopback() {
      return new Place(
          InetAddress.getLoopbackAddress().getHostAddress(), 0, portSetting, hostSetting);
    }

    String describe(Throwable cause) {
      String address = new Address(host, port).toString();
      Throwable innermost = cause;
      for (@Nullable Throwable each = cause; each != null; each = each.getCause()) {
        innermost = each;
        if (each instanceof BindException) {
          return " on " + address + " (" + each.getMessage()
              + "): the port is in use, or the address does not belong to this machine; set "
              + portSetting + " (0 selects a free port) or " + hostSetting;
        }
        if (each instanceof UnresolvedAddressException) {
          return " on " + address + ": the name does not resolve; set " + hostSetting;
        }
      }
      return " on " + address + ": " + innermost.getMessage();
    }
  }

  private Place forFunctions() {
    return new Place(settings.grpcHost(), settings.grpcPort(), "MISO_GRPC_PORT", "MISO_GRPC_HOST");
  }

  private static <T> T await(CompletionStage<T> stage, String failure, Place place) {
    try {
      return stage.toCompletableFuture().get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new NodeStartException(failure + place.describe(e), e);
    } catch (TimeoutException e) {
      throw new NodeStartException(failure + " within " + START_TIMEOUT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeStartException(failure + ": interrupted", e);
    }
  }
}
