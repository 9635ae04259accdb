package io.miso.node.replication.peer;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.grpc.replication.v1.SiteRoute;
import io.miso.node.engine.Engine;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.ParentSite;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.UplinkRows;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.RightsExchange;
import io.miso.node.replication.fetch.CatchUpWaits;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.fetch.Fetches;
import io.miso.node.replication.position.Joined;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.rights.PeerRights;
import io.miso.node.replication.rights.RemoteNodes;
import io.miso.node.replication.rights.RightsRoutes;
import io.miso.node.replication.shipping.Outage;
import io.miso.node.replication.shipping.PendingJoins;
import io.miso.node.replication.shipping.ReplicationLog;
import io.miso.node.replication.stream.OpenStreams;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.uplink.ChildFunctions;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends deltas to exactly the peers that run the function. Its dependencies start after the engine,
 * which needs this class, so earlier calls wait for them.
 */
public final class PeerReplication implements Replication {
  private final FunctionDirectory directory;
  private final PeerTable table;
  private final Fanout fanout;
  private final RelayedTombstones tombstones;
  private final RightsRoutes rights;
  private volatile boolean isReviewing;
  private final CompletableFuture<CatchUpWaits> catchUps = new CompletableFuture<>();
  private final CompletableFuture<Consumer<String>> held = new CompletableFuture<>();
  private final CompletableFuture<Consumer<String>> released = new CompletableFuture<>();

  public PeerReplication(
      FunctionDirectory directory, PeerTable table, NodeSettings.Replication settings) {
    this.fanout = new Fanout(directory, table, settings);
    this.tombstones = new RelayedTombstones(directory);
    this.rights = new RightsRoutes(directory, table);
    this.directory = directory;
    this.table = table;

    table.broadcasts().routeBy(directory);
    table.broadcasts().setPrimaries(table.primaries()::hasAvailablePrimary);
  }

  /**
   * Supplies the dependencies once they have started.
   *
   * @param firstHeld receives a function when this node first has state of it
   * @param lastReleased receives a function when this node has dropped its last replica
   */
  public void started(
      Mailbox<Consumer<PeersCore>> started,
      PeerScope ofPeers,
      Consumer<String> firstHeld,
      Consumer<String> lastReleased) {
    table.fetches.complete(new Fetches(
        new Fetches.Scope(
            ofPeers.settings().restore(),
            ofPeers.settings().functions().waitForNear(),
            Set.copyOf(ofPeers.objects().table().functions()),
            ofPeers.clock(),
            directory,
            ofPeers.firstRound(),
            ofPeers.pace(),
            table::fetchTarget,
            ofPeers.heap(),
            ofPeers.events()),
        (delay, action) -> started.tell(peers -> peers.afterFetchDelay(delay, action))));
    catchUps.complete(new CatchUpWaits(
        this::delaysListings,
        ofPeers.clock(),
        (delay, action) -> started.tell(peers -> peers.afterCatchUpDelay(delay, action)),
        ofPeers.settings().limits().stashedOperations()));
    tombstones.started(started, ofPeers.clock());
    held.complete(firstHeld);
    released.complete(lastReleased);
  }

  @Override
  public void publish(List<LocalChange> changes) {
    fanout.publish(changes);
  }

  /** Joins a state that no peer has sent, and passes it on. The action must only send a message. */
  public void importState(Engine engine, Durability durability, Incoming state, Runnable joined) {
    table.positions().noteJoin();
    importStates(engine, durability, List.of(state), joined);
  }

  /** Like {@link #importState}, for several states. If they have content, {@link Positions#noteJoin} must come first. */
  public void importStates(
      Engine engine, Durability durability, List<Incoming> states, Runnable joined) {
    new ForwardingJoin(engine, durability, fanout, null)
        .join(null, List.of(), states, damaged -> {}, joined);
  }

  /**
   * Keeps tombstones for a node that may not count as a holder yet, until the result is run. Its site then has to confirm them again.
   *
   * @param uplink null for a node of this site
   */
  public Runnable holdTombstones(@Nullable SiteLink uplink) {
    return uplink == null
        ? tombstones.hold(SiteNames.OWN, key -> true)
        : tombstones.hold(uplink.key(), key -> uplink.grant().mayRead(key));
  }

  @Override
  public void losesData(String function) {
    table.positions().discard(function);
  }

  @Override
  public boolean hasTargets(String function) {
    return fanout.hasTargets(function);
  }

  @Override
  public boolean isQueuing(String function) {
    return fanout.isQueuing(function);
  }

  @Override
  public long isolation() {
    return table.streams.isolation();
  }

  @Override
  public boolean hasNearTarget(String function) {
    List<NodeId> peers = directory.view().interestedPeers(function);
    for (int i = 0; i < peers.size(); i++) {
      FetchTarget target = table.fetchTarget(peers.get(i));
      if (target != null && target.isNearAndConnected()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void confirm(NodeId node, String function, LongConsumer confirmed) {
    @Nullable Mailbox<PeerCore.Command> peer = table.get(node);
    if (peer != null) {
      peer.tell(new PeerCore.Confirm(function, confirmed));
    }
  }

  @Override
  public void askForRights(RightsQuestion question, Runnable answered) {
    NodeId giver = question.giver();
    RightsRequest request = RightsExchange.request(question);
    if (!rights.send(
        giver, question.key(), next -> next.ask(giver, UplinkRows.MAX_HOPS, request, answered))) {
      answered.run();
    }
  }

  @Override
  public void inviteToRights(NodeId node, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
    if (!rights.send(node, key, next -> next.invite(node, UplinkRows.MAX_HOPS, key, answered))) {
      answered.accept(null);
    }
  }

  @Override
  public Participants participants(String function, boolean onlyConnected) {
    FunctionView view = directory.view();
    Set<NodeId> runners = new TreeSet<>();
    Set<NodeId> others = new TreeSet<>();
    for (NodeId node : view.holdingPeers(function)) {
      PeerIdentity identity = table.identity(node);
      boolean isDirect = identity != null && (!onlyConnected || table.connected.contains(node));
      if (isDirect || rights.isRelayed(node)) {
        (view.runs(node, function) ? runners : others).add(node);
      }
    }
    return new Participants(view.runsHere(function), runners, others);
  }

  @Override
  public OtherSites otherSites() {
    return rights;
  }

  /** A node without storage returns under a new id, while its former id is still known as disconnected. */
  @Override
  public List<NodeId> peersNamed(String name) {
    FunctionView view = directory.view();
    Set<NodeId> inSite = new TreeSet<>();
    Set<NodeId> elsewhere = new TreeSet<>(view.sites().members().named(name));
    for (PeerIdentity identity : table.identities.values()) {
      if (identity.name().equals(name) && !view.isGone(identity.id())) {
        (identity.uplink() == null ? inSite : elsewhere).add(identity.id());
      }
    }
    view.rows().forEach((node, row) -> {
      if (row.getName().equals(name) && rights.isRelayed(node)) {
        inSite.add(node);
      }
    });
    Set<NodeId> named = inSite.isEmpty() ? elsewhere : inSite;
    List<NodeId> connected = named.stream()
        .filter(node -> table.identity(node) == null
            || table.connected.contains(node)
            || rights.isRelayed(node))
        .toList();
    return connected.isEmpty() ? List.copyOf(named) : connected;
  }

  @Override
  public void offerRights(NodeId node, CrdtKey key) {
    @Nullable Mailbox<PeerCore.Command> peer = table.get(node);
    if (peer != null) {
      peer.tell(new PeerCore.OnRights(next -> next.offer(key)));
    }
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
    if (directory.view().isOrdered(object.function())) {
      proceed.run();
    } else if (table.fetches.isDone()) {
      table.fetches.join().fetch(object, name, mode, proceed);
    } else {
      table.fetches.thenAccept(started -> started.fetch(object, name, mode, proceed));
    }
  }

  /** See {@link Fetches#fetchDeletions}. The callback must only send a message. */
  @SuppressWarnings("FutureReturnValueIgnored") // starting a fetch does not fail
  public void fetchDeletions(CrdtKey key, Consumer<Deletions> fetched) {
    if (directory.view().isOrdered(key.object().function())) {
      fetched.accept(Deletions.NONE);
    } else {
      table.fetches.thenAccept(
          started -> started.fetchDeletions(key.object(), key.name(), fetched));
    }
  }

  @Override
  public boolean isCatchingUp(String function) {
    return awaitsData(function, Fetches::isCatchingUp);
  }

  @Override
  public boolean delaysListings(String function) {
    return awaitsData(function, Fetches::delaysListings);
  }

  /** A primary has collected the data before it serves. */
  private boolean awaitsData(String function, BiPredicate<Fetches, String> ofNeighbours) {
    return table.primaries().route(function).kind() != Route.Kind.SERVING
        && (isReviewing
            || !table.fetches.isDone()
            || ofNeighbours.test(table.fetches.join(), function));
  }

  /** The time limit begins after peer discovery, for which all operations wait. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // starting a wait does not fail
  public void awaitCatchUp(String function, Consumer<Boolean> ended) {
    table
        .fetches
        .thenCompose(fetches -> fetches.firstRound(function))
        .thenAcceptBoth(catchUps, (discovered, waits) -> waits.await(function, ended));
  }

  /** See {@link Fetches#isPartial}. */
  public boolean isPartial(String function) {
    return table.fetches.isDone()
        && table.fetches.join().isPartial(function, table.fetchTargets.values());
  }

  /** Reports whether a review of this node's data delays replication. The node counts as catching up meanwhile. */
  public void setReviewing(boolean reviewing) {
    isReviewing = reviewing;
  }

  @Override
  public boolean restoresAtOnce(String function, RestoreMode mode) {
    return (table.fetches.isDone() && table.fetches.join().needsNoPeer(function, mode))
        || directory.view().isOrdered(function);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void held(String function) {
    held.thenAccept(told -> told.accept(function));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void released(String function) {
    released.thenAccept(told -> told.accept(function));
  }

  @Override
  public Holders holders(String function) {
    FunctionView view = directory.view();
    List<NodeId> holding = view.holdingPeers(function);
    return new Holders(
        view.wantsHere(function) || view.isOrdered(function),
        view.interestedPeers(function),
        holding,
        table.horizon(function, holding));
  }

  @Override
  public boolean holdersInSync(String function) {
    UplinkState parent = parentFor(function);
    return table.inSync.containsAll(directory.view().holdingPeers(function))
        && (parent == null || parent.isInSync());
  }

  @Override
  public boolean holdersInSync(CrdtKey key) {
    Connections connections = directory.topology().connections();
    return table.inSync.containsAll(directory.view().holdingPeers(key.object().function()))
        && directory.view().holdingSites(key).stream()
            .allMatch(site -> !site.isParent()
                && connections.routesTo(site.key()).stream().anyMatch(SiteRoute::getInSync));
  }

  @Override
  public boolean mayMissRootSite(CrdtKey key) {
    FunctionView view = directory.view();
    NeighbourSite parent = view.sites().get(SiteNames.PARENT);
    return view.hasParent()
        && (parent == null || !parent.record().getIsRoot() || !parent.grant().mayWrite(key));
  }

  @Override
  public @Nullable ParentSite parentSite(CrdtKey key) {
    FunctionView view = directory.view();
    if (!view.hasParent() || view.isOrdered(key.object().function())) {
      return null;
    }
    NeighbourSite parent = view.sites().get(SiteNames.PARENT);
    return parent == null || parent.grant().mayWrite(key)
        ? new ParentSite(parent != null, directory.topology().parentCurrentAtMs())
        : null;
  }

  @Override
  public boolean hasHolders(String function) {
    FunctionView view = directory.view();
    return !view.isOrdered(function)
        && (!view.holdingPeers(function).isEmpty()
            || view.hasParent()
            || !view.sites().isEmpty());
  }

  /** Returns true if this node reaches a peer only through a relay, and the peer has not failed to confirm a function's tombstones that way. */
  public boolean confirmsThroughRelay(NodeId peer, String function) {
    return directory.topology().connections().isRelayed(peer)
        && !tombstones.hasFailedToConfirm(peer, function);
  }

  @Override
  public TombstoneRule.Relayed relayedTombstones() {
    return tombstones;
  }

  private @Nullable UplinkState parentFor(String function) {
    UplinkState parent = directory.topology().connections().uplinkTo(SiteNames.PARENT);
    return parent != null && parent.functions().contains(function) ? parent : null;
  }

  @Override
  public boolean canAskHolder(String function) {
    return directory.view().holdingPeers(function).stream().anyMatch(table.connected::contains)
        || parentFor(function) != null;
  }

  /** The peers this node knows, for status. */
  public PeerTable table() {
    return table;
  }

  /**
   * The peers' mailboxes by node id, so that a delta reaches its peer without an intermediate
   * actor. Thread-safe.
   */
  public static final class PeerTable implements RightsRoutes.Peers {
    private static final int MOST_REMEMBERED = 20;

    private final ConcurrentHashMap<NodeId, Mailbox<PeerCore.Command>> peers =
        new ConcurrentHashMap<>();
    private final ConcurrentHashMap<NodeId, PeerIdentity> identities = new ConcurrentHashMap<>();
    private final Map<NodeId, FetchTarget> fetchTargets = new ConcurrentHashMap<>();
    private final Map<NodeId, Outage> outages = new ConcurrentHashMap<>();
    private final Map<NodeId, PendingJoins> pendingJoins = new ConcurrentHashMap<>();
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> inSync = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, ToLongFunction<String>> tombstones = new ConcurrentHashMap<>();
    private final Broadcasts broadcasts;
    private final Positions positions;
    private final Primaries primaries;
    final ReplicationLog log;

    final OpenStreams streams;
    private final RemoteNodes remoteNodes = new RemoteNodes();
    final ChildFunctions childFunctions = new ChildFunctions();

    /** Completes when the node has started. */
    final CompletableFuture<Fetches> fetches = new CompletableFuture<>();

    /** The actor that runs relayed waits; null until it has started. */
    volatile @Nullable Mailbox<Consumer<PeersCore>> owner;

    /** Creates the table of a node without storage. */
    public PeerTable() {
      this(new Broadcasts(), new Positions(Durability.NONE, 1), Primaries.none());
    }

    public PeerTable(Broadcasts broadcasts, Positions positions, Primaries primaries) {
      this(broadcasts, positions, primaries, new OpenStreams(), new ReplicationLog(positions));
    }

    private PeerTable(
        Broadcasts broadcasts,
        Positions positions,
        Primaries primaries,
        OpenStreams streams,
        ReplicationLog log) {
      this.streams = streams;
      this.primaries = primaries;
      this.broadcasts = broadcasts;
      this.positions = positions;
      this.log = log;
    }

    /** Returns the table for this node's next id. */
    public PeerTable successor(Primaries next) {
      return new PeerTable(broadcasts, positions, next, streams, log);
    }

    public Primaries primaries() {
      return primaries;
    }

    @Override
    public RemoteNodes remoteNodes() {
      return remoteNodes;
    }

    @Override
    public boolean onRights(NodeId peer, Consumer<PeerRights> action) {
      Mailbox<PeerCore.Command> mailbox = get(peer);
      if (mailbox != null) {
        mailbox.tell(new PeerCore.OnRights(action));
      }
      return mailbox != null;
    }

    public Positions positions() {
      return positions;
    }

    void setTombstones(NodeId node, ToLongFunction<String> saved) {
      tombstones.put(node, saved);
    }

    PendingJoins newPendingJoins(NodeId node) {
      PendingJoins fresh = new PendingJoins();
      pendingJoins.put(node, fresh);
      return fresh;
    }

    /** Has a peer's actor defer changes before it handles its next message. */
    void defer(NodeId node, Joined joined) {
      PendingJoins pending = pendingJoins.get(node);
      Mailbox<PeerCore.Command> peer = peers.get(node);
      if (pending != null && pending.add(joined) && peer != null) {
        peer.tell(core -> {});
      }
    }

    /** Returns up to which number all the nodes have this node's tombstones of a function. */
    long horizon(String function, Collection<NodeId> nodes) {
      long horizon = Long.MAX_VALUE;
      for (NodeId node : nodes) {
        ToLongFunction<String> saved = tombstones.get(node);
        horizon =
            Math.min(horizon, saved == null ? ChangeNumbers.NONE : saved.applyAsLong(function));
      }
      return horizon;
    }

    public Broadcasts broadcasts() {
      return broadcasts;
    }

    public ChildFunctions childFunctions() {
      return childFunctions;
    }

    @Nullable
    Mailbox<PeerCore.Command> get(NodeId node) {
      return peers.get(node);
    }

    /** Does nothing before the node has started. */
    void withFetches(Consumer<Fetches> action) {
      if (fetches.isDone()) {
        action.accept(fetches.join());
      }
    }

    /** Returns null if the node is not a known peer. */
    public @Nullable FetchTarget fetchTarget(NodeId node) {
      return fetchTargets.get(node);
    }

    void setFetchTarget(NodeId node, FetchTarget target) {
      fetchTargets.put(node, target);
    }

    void setOutage(NodeId node, Outage outage) {
      outages.put(node, outage);
    }

    /** Returns true if the node is a known peer, and its actor takes the function's changes. */
    boolean isQueuing(NodeId node, String function) {
      Outage outage = outages.get(node);
      return peers.containsKey(node) && (outage == null || !outage.isSuspended(function));
    }

    /** Returns the identity that a node announced when it last connected. */
    @Override
    public @Nullable PeerIdentity identity(NodeId node) {
      return identities.get(node);
    }

    /**
     * Returns the addresses of some peers, or the previous list if there are no peers yet. The list
     * is short because it is written repeatedly.
     */
    public KnownNodes some(KnownNodes before) {
      List<PeerIdentity> some = identities.values().stream()
          .filter(identity -> identity.uplink() == null)
          .sorted(Comparator.comparing(PeerIdentity::id))
          .limit(MOST_REMEMBERED)
          .toList();
      KnownNodes.Builder nodes = Frames.knownNodes(some).getKnownNodes().toBuilder();
      for (int i = 0; i < some.size(); i++) {
        nodes
            .getNodesBuilder(i)
            .setDurableName(some.get(i).durable() ? some.get(i).name() : "");
      }
      return some.isEmpty() ? before : nodes.build();
    }

    void put(PeerIdentity identity, Mailbox<PeerCore.Command> peer) {
      identities.put(identity.id(), identity);
      peers.put(identity.id(), peer);
    }

    void setConnected(NodeId node, boolean isConnected) {
      if (isConnected) {
        connected.add(node);
      } else {
        connected.remove(node);
      }
    }

    boolean isInSync(NodeId node) {
      return inSync.contains(node);
    }

    void setInSync(NodeId node, boolean isInSync) {
      if (isInSync) {
        inSync.add(node);
      } else {
        inSync.remove(node);
      }
    }

    @Nullable
    Mailbox<PeerCore.Command> remove(NodeId node) {
      identities.remove(node);
      fetchTargets.remove(node);
      outages.remove(node);
      pendingJoins.remove(node);
      tombstones.remove(node);
      connected.remove(node);
      inSync.remove(node);
      return peers.remove(node);
    }

    public int size() {
      return peers.size();
    }

    /** Returns the peers sorted by id, for determinism. */
    Map<NodeId, Mailbox<PeerCore.Command>> all() {
      return new TreeMap<>(peers);
    }

    /** Like {@link #all}, for either the nodes of this site or those at the other ends of uplinks. */
    Map<NodeId, Mailbox<PeerCore.Command>> all(boolean acrossUplinks) {
      Map<NodeId, Mailbox<PeerCore.Command>> some = new TreeMap<>();
      peers.forEach((node, peer) -> {
        PeerIdentity identity = identities.get(node);
        if (identity != null && (identity.uplink() != null) == acrossUplinks) {
          some.put(node, peer);
        }
      });
      return some;
    }
  }
}
