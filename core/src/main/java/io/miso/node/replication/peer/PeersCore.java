package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.VerifyResponse;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.failover.FailoverCore;
import io.miso.node.failover.FailoverScope;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.UnavailableException;
import io.miso.node.primary.PrimaryCore;
import io.miso.node.primary.PrimaryHost;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.replication.sync.SyncReport;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import io.miso.node.voting.VoterScope;
import io.miso.node.voting.Voting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Starts and stops the actor of each peer, and runs the requests that involve several peers. */
public final class PeersCore implements Core<Consumer<PeersCore>> {
  /**
   * Callbacks for the peers' messages about the overlay; called from any thread.
   *
   * @param rowReceived a peer's membership record was merged
   * @param introduced a peer sent the nodes that it knows
   * @param departed a peer left permanently
   */
  public record Listeners(
      Consumer<PeerIdentity> rowReceived,
      Consumer<KnownNodes> introduced,
      Consumer<PeerIdentity> departed) {}

  private final PeerScope scope;
  private final PeerTable table;
  private final Listeners listeners;
  private final Runner<Consumer<PeersCore>> runner;
  private final PrimaryCore primary;
  private final Voting arbiter;
  private final FailoverCore failover;
  private int syncs;
  private final Receipts receipts;
  private int relayedSyncs;
  private @Nullable Handoff handoff;
  private CompletableFuture<VerifyResponse> verified =
      CompletableFuture.completedFuture(VerifyResponse.getDefaultInstance());

  private PeersCore(
      PeerScope scope, PeerTable table, Listeners listeners, Runner<Consumer<PeersCore>> runner) {
    this.scope = scope;
    this.table = table;
    this.listeners = listeners;
    this.runner = runner;
    this.receipts = new Receipts(scope, table, runner);
    this.arbiter = new Voting(
        new VoterScope(
            scope.directory().view().self(),
            scope.settings(),
            scope.clock(),
            scope.durability(),
            new PeersPrimaryHost(scope, table, runner)::hasDiscoveredPeers),
        runner);

    this.primary = new PrimaryCore(new PeersPrimaryHost(scope, table, runner), table.primaries());
    table.owner = runner;
    this.failover = new FailoverCore(
        new FailoverScope(
            new PeersPrimaryHost(scope, table, runner),
            primary,
            table.primaries(),
            arbiter,
            scope.objects(),
            scope.durability(),
            scope.clock(),
            table.positions()::discard),
        (delay, task) -> later("failover", delay, task));
    failover.start();
    primary.start();
  }

  public static Function<Runner<Consumer<PeersCore>>, Core<Consumer<PeersCore>>> of(
      PeerScope scope, PeerTable table, Listeners listeners) {
    return runner -> new PeersCore(scope, table, listeners, runner);
  }

  @Override
  public void handle(Consumer<PeersCore> message) {
    message.accept(this);
  }

  /**
   * Attaches a stream that has passed the handshake. The action runs once the peer's actor receives
   * the stream's frames, and must only send a message.
   */
  public void attach(PeerIdentity identity, StreamLink link, Runnable attached) {
    PeerIdentity before = table.identity(identity.id());
    if (refusesClaim(scope.directory().view(), table, identity, link)) {
      attached.run();
      return;
    }
    if (before != null && !Objects.equals(before.uplink(), identity.uplink())) {
      // The queues and the peer's progress are about other objects.
      remove(identity.id());
    }

    @Nullable Mailbox<PeerCore.Command> known = table.get(identity.id());
    Mailbox<PeerCore.Command> peer = known == null ? start(identity) : known;
    table.put(identity, peer);
    StreamLink.Receiver receiver = PeerCore.receiver(peer);
    if (identity.uplink() == null) {
      receiver = arbiter.attach(identity, link, receiver);
      failover.attach(link);
      receiver =
          new PrimaryReceiver(primary.attach(identity, link), table.primaries(), runner, receiver);
    }
    peer.tell(new PeerCore.Attached(identity, link));
    link.handTo(receiver);
    attached.run();
  }

  /** Ends an uplink whose node has an id that it may not claim, and returns true in that case. Thread-safe. */
  public static boolean refusesClaim(
      FunctionView view, PeerTable table, PeerIdentity identity, StreamLink link) {
    boolean isTaken =
        identity.uplink() != null && isTaken(view, table, identity.id(), identity.uplink());
    if (isTaken) {
      link.end(
          Frames.goodbye(
              Goodbye.Reason.OTHER_SITE,
              "the node id is known in the site at the other end; a node that moves to another site needs an empty data directory"));
    }
    return isTaken;
  }

  /** Returns true if an uplink claims the id of a node of this site, or a child that of the parent's node. */
  private static boolean isTaken(
      FunctionView view, PeerTable table, NodeId node, SiteLink claimant) {
    if (view.row(node) != null) {
      return true;
    }
    PeerIdentity known = table.identity(node);
    return known != null
        && (known.uplink() == null || (known.uplink().isToParent() && !claimant.isToParent()));
  }

  private Mailbox<PeerCore.Command> start(PeerIdentity identity) {
    var core = PeerCore.of(scope, table, identity, listeners);
    // An uplink compresses and compacts what it sends, and a hub has hundreds of them.
    Mailbox<PeerCore.Command> peer =
        identity.uplink() == null ? runner.startOnLoop("peer", core) : runner.start("peer", core);
    runner.whenOver(peer, peers -> {
      if (peer.equals(table.get(identity.id()))) {
        table.remove(identity.id());
        scope.directory().topology().remove(identity.id());
      }
    });
    return peer;
  }

  /** Returns the logic of primaries, which runs in this actor. */
  public PrimaryCore primary() {
    return primary;
  }

  /** Returns this node's access to the voters. */
  public Voting arbiter() {
    return arbiter;
  }

  FailoverCore failover() {
    return failover;
  }

  @Override
  public void stopped() {
    failover.stopped();
  }

  /** Removes a peer permanently. */
  public void remove(NodeId node) {
    @Nullable Mailbox<PeerCore.Command> peer = table.remove(node);

    scope.directory().topology().remove(node);
    if (peer != null) {
      peer.tell(new PeerCore.Stop());
    }
  }

  public Receipts receipts() {
    return receipts;
  }

  /** Asks a peer for a sign of life. */
  public void probe(NodeId node) {
    Mailbox<PeerCore.Command> peer = table.get(node);
    if (peer != null) {
      peer.tell(core -> core.peer().probe());
    }
  }

  /** Sends this node's changed membership record to all peers. */
  public void ownRow(FunctionRow row) {
    table.withFetches(fetches -> fetches.ownRow(row));
    table.all().values().forEach(peer -> peer.tell(new PeerCore.OwnRow(row)));
  }

  /** Removes the other end of an uplink, unless its id belongs to another site by now. */
  public void removeUplink(String siteKey, NodeId node) {
    PeerIdentity known = table.identity(node);
    if (known != null && known.uplink() != null && known.uplink().key().equals(siteKey)) {
      remove(node);
    }
  }

  /** Runs an action after a delay. A later call for the same timer replaces it. */
  void later(Object timer, Duration delay, Runnable action) {
    runner.tellAfter(timer, delay, peers -> action.run());
  }

  /** Sends a frame about nodes to all nodes of this site. */
  public void tellAll(PeerFrame frame) {
    table.all(false).values().forEach(peer -> peer.tell(new PeerCore.Tell(frame)));
  }

  /** Runs the timer of the fetches' deadlines. */
  void afterFetchDelay(Duration delay, Runnable action) {
    later("fetches", delay, action);
  }

  void afterCatchUpDelay(Duration delay, Runnable action) {
    later("catch-up", delay, action);
  }

  /**
   * See {@link io.miso.node.operation.NodeOperations#sync} and
   * {@link io.miso.node.operation.NodeOperations#deliver}.
   *
   * @param enough the number of acknowledging peers that ends the sync; 0 waits for all
   * @param reply cancelling it ends the wait
   */
  public void sync(
      Covered covered, int enough, Duration timeout, CompletableFuture<SyncResult> reply) {
    sync(List.of(covered), enough, timeout, reply);
  }

  /** Like the method above, for several objects of one function. A peer counts once it has all of them. */
  public void sync(
      List<Covered> covered, int enough, Duration timeout, CompletableFuture<SyncResult> reply) {
    sync(covered, SyncScope.SITE, enough, timeout, reply);
  }

  /** Like the method above, for the nodes of some sites. */
  public void sync(
      List<Covered> covered,
      SyncScope sites,
      int enough,
      Duration timeout,
      CompletableFuture<SyncResult> reply) {
    if (syncs >= scope.settings().limits().syncs()) {
      reply.completeExceptionally(new BusyException("sync limit reached: " + syncs
          + " syncs are in progress on this node " + scope.limits().refusedBy(Limit.SYNCS)));
      return;
    }
    syncs++;
    SyncPlan plan = SyncPlan.of(
        covered,
        sites,
        SyncPlan.otherSites(covered, sites, scope.directory(), scope.settings().site()),
        enough,
        timeout);
    CompletableFuture<SyncReport> report = start(plan, peers -> peers.syncs--);
    var unused = report.thenAccept(done -> reply.complete(done.result()));
    var unusedCancellation = reply.whenComplete((result, failure) -> report.cancel(false));
  }

  /** Runs this node's part in a wait of another node, or for tombstones. These have a limit of their own, so that they cannot lock out local callers. */
  CompletableFuture<SyncReport> relay(SyncPlan plan) {
    if (relayedSyncs >= scope.settings().limits().syncs()) {
      return CompletableFuture.completedFuture(SyncReport.refused(scope.settings()));
    }
    relayedSyncs++;
    return start(plan, peers -> peers.relayedSyncs--);
  }

  private CompletableFuture<SyncReport> start(SyncPlan plan, Consumer<PeersCore> ended) {
    CompletableFuture<SyncReport> report = new CompletableFuture<>();
    runner.whenOver(
        runner.<Runnable>start("sync", own -> SyncSteps.startSync(scope, table, plan, report, own)),
        ended);
    return report;
  }

  /** Runs the action once every reachable peer has acknowledged its covered pending changes. */
  public void drain(Predicate<CrdtKey> covers, Runnable drained) {
    askEach(
        table.all(),
        (peer, one) -> peer.tell(new PeerCore.Drain(covers, () -> one.complete(null))),
        all -> drained.run());
  }

  /**
   * Sends a function's pending changes. The action runs once every reachable peer has them, and
   * must only send a message.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void handOver(String function, Runnable handedOver) {
    scope
        .objects()
        .flush(function)
        .thenRun(() -> runner.tell(
            peers -> peers.drain(key -> key.object().function().equals(function), handedOver)));
  }

  /** Returns the handoff of this node's data. The first call announces that the node is leaving. */
  public Handoff handoff(Mailbox<DiscoveryCommand> discovery) {
    if (handoff == null) {
      handoff = new Handoff(
          new PeersHandoffHost(scope, table, this, discovery),
          scope.settings().storage().mode() != NodeSettings.Storage.Mode.NONE);
    }
    return handoff;
  }

  /** See {@link PrimaryHost#deliver}. */
  public void deliver(String function, NodeId peer, Consumer<PrimaryHost.Delivery> result) {
    new PeersPrimaryHost(scope, table, runner).deliver(function, peer, result);
  }

  /** Runs {@link Peer#updatePositions} for all peers, and has the next commit store their acknowledgements. The action must only send a message. */
  public void updatePositions(Runnable updated) {
    table.positions().noteSaving();
    PeersCore.<Void>askEach(
        table.all(),
        (peer, one) ->
            peer.tell(core -> core.peer().updatePositions(() -> one.complete(null), core.now())),
        all -> {
          table.positions().store();
          updated.run();
        });
  }

  /** See {@link io.miso.node.operation.NodeOperations#verify}. */
  public void verify(String function, Duration timeout, CompletableFuture<VerifyResponse> reply) {
    if (!verified.isDone()) {
      reply.completeExceptionally(
          new UnavailableException("another verify is running on this node; try again later"));
      return;
    }
    verified = reply;
    var unused = runner.<Runnable>start(
        "verify", own -> new VerifyCore(scope, table, function, timeout, reply, own));
  }

  /** Replies with the status of each peer in this site, sorted by node id. */
  public void status(CompletableFuture<List<PeerStatus>> reply) {
    status(false, reply);
  }

  /** Like {@link #status}, for the other ends of uplinks. */
  public void uplinkStatus(CompletableFuture<List<PeerStatus>> reply) {
    status(true, reply);
  }

  private void status(boolean acrossUplinks, CompletableFuture<List<PeerStatus>> reply) {
    PeersCore.<PeerStatus>askEach(
        table.all(acrossUplinks),
        (peer, one) -> peer.tell(new PeerCore.GetStatus(one)),
        reply::complete);
  }

  private static <T> void askEach(
      Map<NodeId, Mailbox<PeerCore.Command>> peers,
      BiConsumer<Mailbox<PeerCore.Command>, CompletableFuture<T>> question,
      Consumer<List<T>> answered) {
    List<CompletableFuture<T>> answers = new ArrayList<>();
    for (Mailbox<PeerCore.Command> peer : peers.values()) {
      CompletableFuture<T> one = new CompletableFuture<>();
      answers.add(one);
      question.accept(peer, one);
    }
    whenAll(
        answers,
        () -> answered.accept(answers.stream().map(CompletableFuture::join).toList()));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the action does not fail
  private static <T> void whenAll(List<CompletableFuture<T>> all, Runnable action) {
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenRun(action);
  }
}
