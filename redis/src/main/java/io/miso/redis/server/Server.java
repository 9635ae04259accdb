package io.miso.redis.server;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.UnsafeUse;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.grpc.replication.v1.UnsafeSample;
import io.miso.node.DatabaseHost;
import io.miso.node.engine.DatabaseListener;
import io.miso.node.engine.Databases;
import io.miso.node.engine.replica.Published;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.settings.Names;
import io.miso.redis.command.Client;
import io.miso.redis.context.Activity;
import io.miso.redis.context.KeyspaceListener;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.ServerLoop;
import io.miso.redis.context.Statistics;
import io.miso.redis.keyspace.Key;
import io.miso.redis.net.Connection;
import io.miso.redis.net.Connections;
import io.miso.redis.relay.Guest;
import io.miso.redis.relay.Tunnels;
import io.miso.redis.tracking.Tracking;
import io.miso.redis.unsafe.UnsafeUses;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Redis server of one node. It is single-threaded: all methods run on the databases' event loop. */
public final class Server {

  private static final long TICK_MS = 1000;
  private static final Long NO_LIMIT = Long.MAX_VALUE;
  private static final long AUTHENTICATION_SECONDS = 30;

  final ServerContext context;
  final Statistics statistics;
  final NodeClock clock;
  final Names names;
  final Logins logins;
  final WatchedKeys watches;
  final Blocking blocking;
  final Tracking tracking;
  final Monitors monitors = new Monitors();
  final Dispatcher dispatcher;
  final Routing routing = new Routing(this);
  final Gates gates = new Gates(this);
  final ParameterExchange parameters = new ParameterExchange(this);
  final Tunnels tunnels;
  final PopReplies popReplies;
  final UnsafeUses unsafeUses;
  private final DatabaseHost node;
  private final Map<Long, Session> sessions = new LinkedHashMap<>();
  private final Map<String, Long> maxBulkBytes = new HashMap<>();
  private final Connections connections;
  private final PrimaryPort primaryPort = new PrimaryPort(this);
  private final Databases databases;
  private Primaries primaries;
  private long lastId;
  private long seconds;
  private boolean isStopped;

  /** Starts a server. Its clients come from peers, and through {@link #connections}. */
  public Server(DatabaseHost node, ServerLoop loop, int port) {
    this.clock = loop.clock();
    this.node = node;
    this.context = AllCommands.register();
    this.statistics = context.statistics();
    this.names = node.names();
    this.logins = new Logins(node.guard(), names, node.settings());
    this.watches = new WatchedKeys(statistics);
    this.blocking = new Blocking(statistics);
    this.tracking = new Tracking(context, this::servedSession);
    this.dispatcher = new Dispatcher(this);
    this.databases = node.databases();
    this.primaries = node.primaries();
    this.unsafeUses = new UnsafeUses(node.settings().nodeName());
    this.popReplies = new PopReplies(this, node.nodeId(), node.settings().failover());
    this.tunnels = new Tunnels(context, new PeerEvents());
    context
        .config()
        .observe(
            "proto-max-bulk-len",
            (function, value) -> maxBulkBytes.put(function, Long.parseLong(value)));
    String portFunction = node.settings().redis().function();
    if (!node.settings().failover().witnessed().contains(portFunction)) {
      node.pin(portFunction);
    }
    context.start(node, loop, port);
    this.connections = new Connections(context, this::open);
    context.setPoller(this::poll);
    databases.listen(this::changedElsewhere);
    parameters.start();
    primaries.listen(primaryPort);
    tick();
  }

  private final class PeerEvents implements Tunnels.Host {
    @Override
    public void admit(Guest guest) {
      routing.admit(guest, connections);
    }

    @Override
    public void sampled(PeerLink peer, UnsafeSample sample) {
      unsafeUses.sampled(peer, sample);
    }

    @Override
    public boolean shared(PeerLink peer, FunctionState state) {
      return parameters.received(peer, state);
    }

    @Override
    public void receipts(FunctionState receipts, Consumer<Boolean> result) {
      // Frames also arrive during a long script, whose transaction is open.
      context.execute(() -> popReplies.received(receipts, result));
    }
  }

  /** Serves the other clients while a script occupies the event loop. */
  private void poll(Client busy) {
    tunnels.receive(primaries.links());
    connections.poll(((Session) busy).connection);
    tunnels.flush();
  }

  /** Returns the latest findings about functions that need a primary. Any thread may call this. */
  public List<UnsafeUse> unsafeUses() {
    return unsafeUses.findings();
  }

  /** Returns the primaries that belong to the latest result of {@link #databases}. */
  Primaries primaries() {
    return primaries;
  }

  List<Session> sessions() {
    return List.copyOf(sessions.values());
  }

  /** Returns the oldest clients, and the newest slow commands of a function. */
  public Activity activity(int maxClients, String function, int maxSlowCommands) {
    return new Activity(
        sessions.size(),
        sessions.values().stream()
            .limit(maxClients)
            .map(each -> ClientListing.summary(this, each))
            .toList(),
        context.commandListener().slowCommands(function, maxSlowCommands));
  }

  public Connections connections() {
    return connections;
  }

  public ServerContext context() {
    return context;
  }

  /** Stops listening, and finishes the commands that have arrived. The stage completes when all connections are closed, and their receipts are sent. */
  public CompletionStage<Void> drain() {
    return connections.drain().thenCompose(closed -> popReplies.drain());
  }

  /** Closes all connections at once. No command runs afterwards. */
  public void stop() {
    if (!isStopped) {
      isStopped = true;
      connections.abort();
      popReplies.stop();
      tunnels.flush();
      databases.listen(null);
      context.stop();
    }
  }

  private Session open(Connection connection) {
    Session session = new Session(++lastId, this, connection);
    sessions.put(session.id(), session);
    return session;
  }

  void closed(Session session) {
    sessions.remove(session.id());
  }

  /** Returns the clients that a client may see: those of its function. */
  List<Session> sessionsVisibleTo(Session viewer) {
    return sessions.values().stream()
        .filter(each -> isServed(each) && each.function().equals(viewer.function()))
        .toList();
  }

  /** Returns a client whose commands this node executes, or null. */
  @Nullable
  Session servedSession(long id) {
    Session session = sessions.get(id);
    return session != null && isServed(session) ? session : null;
  }

  private static boolean isServed(Session session) {
    return session.isAuthenticated() && !session.connection.isClosing() && !session.isRelayed();
  }

  /** Returns the approximate uptime, which costs no reading of the clock. */
  long seconds() {
    return seconds;
  }

  long maxBulkBytes(String function) {
    return maxBulkBytes.getOrDefault(function, NO_LIMIT);
  }

  private void tick() {
    if (isStopped) {
      return;
    }
    var unused = context.schedule(TICK_MS, this::tick);
    seconds++;
    followPrimaries();
    connections.tick();
    popReplies.tick();
    statistics.peakHeapBytes.raiseTo(node.liveHeapBytes());
    renewLeases();
    parameters.sendSoon();
    unsafeUses.tick(primaries, seconds);
    if (logins.hasTokens()) {
      sessions.values().stream()
          .filter(this::lacksValidToken)
          .toList()
          .forEach(each -> each.connection.abort());
    }
  }

  /** Keeps the functions of open connections replicated, including those of idle, blocked and subscribed clients. */
  private void renewLeases() {
    sessions.values().stream()
        .filter(Session::isAuthenticated)
        .map(Session::function)
        .distinct()
        .forEach(this::renew);
  }

  void renew(String function) {
    node.operations().renew(function);
  }

  private boolean lacksValidToken(Session session) {
    return session.isAuthenticated()
        ? logins.hasEnded(session.login())
        : seconds - session.details.resetAt > AUTHENTICATION_SECONDS;
  }

  Databases databases() {
    return databases;
  }

  /** A node that takes a new id replaces its table of primaries. */
  private void followPrimaries() {
    Primaries current = node.primaries();
    if (!current.equals(primaries)) {
      primaries = current;
      primaries.listen(primaryPort);
    }
  }

  /** Returns true if any client watches or tracks a key, or is blocked on one. */
  boolean observesKeys() {
    return !watches.isEmpty() || !blocking.isEmpty() || !tracking.isEmpty();
  }

  /** Reports a committed change of a command. The command's caller serves the blocked clients. */
  void changed(DatabaseKey key) {
    watches.changed(key);
    blocking.signal(key);
  }

  private void changedElsewhere(
      CrdtKey crdt, Published before, Published after, DatabaseListener.Cause cause) {
    boolean isAdmitted = gates.admitsChange(crdt.object().function());
    KeyspaceListener events = context.keyspaceListener();
    if (events != null) {
      events.changed(crdt, before, after, cause, isAdmitted);
    }
    if (crdt.type() == CrdtType.COUNTING_MAP && isFieldExpiry(before, after)) {
      statistics.expiredFields.add(
          ((CountingMap) before.shown()).size() - ((CountingMap) after.shown()).size());
    } else if (cause == DatabaseListener.Cause.EXPIRY) {
      statistics.expiredKeys.add(1);
    }
    // A primary keeps its clients while it waits for a standby, and an invalidation shows no data.
    if (observesKeys()) {
      DatabaseKey key = new DatabaseKey(crdt.object(), new Key(crdt.name()));
      watches.changed(key);
      tracking.changed(crdt.object().function(), List.of(key.key()), null);
      if (isAdmitted && blocking.signal(key)) {
        context.execute(blocking::serveReadyKeys);
      }
    }
  }

  /** Returns true if only time has passed, and the key's own TTL has not ended. */
  private static boolean isFieldExpiry(Published before, Published after) {
    return before.version() == after.version() && before.shown().endMs() > before.nextMs();
  }
}
