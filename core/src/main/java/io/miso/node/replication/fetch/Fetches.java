package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents.Restored;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a node's initial fetches: selects the peers and the deadline. Thread-safe; the event loops call it directly. */
public final class Fetches {
  /** Added to two near round trips. With the default and a timer that is two ticks late, a caller waits under 100 ms. */
  private static final long NEAR_GRACE_MS = 55;

  /** A thread-safe timer whose actions run one at a time. */
  @FunctionalInterface
  public interface Timer {
    void after(Duration delay, Runnable action);
  }

  /**
   * What fetches need from their node.
   *
   * @param waitForNear the functions whose writes wait for the near peers
   * @param stored the functions of which the node had data at its start
   * @param firstRound completes when a function need not wait for peer discovery any more
   * @param peers returns null for a node that is not a known peer
   */
  public record Scope(
      NodeSettings.Restore settings,
      Set<String> waitForNear,
      Set<String> stored,
      NodeClock clock,
      FunctionDirectory directory,
      Function<String, CompletionStage<Void>> firstRound,
      StartupPace pace,
      Function<NodeId, @Nullable FetchTarget> peers,
      HeapRoom heap,
      PeerEvents events) {}

  private record Selection(List<FetchTarget> peers, long deadlineMs) {}

  private static final Selection NOBODY = new Selection(List.of(), 0);

  private static final long MAX_CATCH_UP_WAIT_MS = 60_000;

  /** Longer than the failure detector needs to suspect a silent peer. */
  private static final long MAX_DELETIONS_WAIT_MS = 10_000;

  private final Scope scope;
  private final long timeoutMs;
  private final long nearDeadlineMs;
  private final FetchDeadlines deadlines;
  private final Loading loading;

  public Fetches(Scope scope, Timer timer) {
    this.scope = scope;
    this.timeoutMs = Math.max(1, scope.settings().timeout().toMillis());
    this.nearDeadlineMs =
        Math.min(timeoutMs, 2 * scope.settings().near().toMillis() + NEAR_GRACE_MS);
    this.deadlines = new FetchDeadlines(scope.clock(), timer, nearDeadlineMs);
    this.loading = new Loading(scope.stored(), scope.pace(), scope.clock().steadyMillis());
  }

  /** See {@link io.miso.node.engine.table.Replication#restoresAtOnce}. */
  public boolean needsNoPeer(String function, RestoreMode mode) {
    if (!firstRound(function).isDone()
        || !select(function, null, "", mode).peers().isEmpty()) {
      return false;
    }
    if (mode != RestoreMode.READS) {
      scope.events().restored(Restored.NOTHING);
    }
    return true;
  }

  /** See {@link io.miso.node.engine.table.Replication#restore}. */
  @SuppressWarnings("FutureReturnValueIgnored") // starting a fetch does not fail
  public void fetch(ObjectKey object, String name, RestoreMode mode, FetchEnd end) {
    long requestedMs = scope.clock().steadyMillis();
    CompletableFuture<Void> discovered = firstRound(object.function());
    if (discovered.isDone()) {
      start(object, name, mode, requestedMs, end);
    } else {
      discovered.whenComplete((done, failure) -> start(object, name, mode, requestedMs, end));
    }
  }

  /** See {@link Scope#firstRound}. */
  public CompletableFuture<Void> firstRound(String function) {
    return scope.firstRound().apply(function).toCompletableFuture();
  }

  private void start(
      ObjectKey object, String name, RestoreMode mode, long requestedMs, FetchEnd end) {
    Selection selection = select(object.function(), object, name, mode);
    if (selection.peers().isEmpty()) {
      scope.events().restored(Restored.NOTHING);
      end.unanswered();
      return;
    }
    String function = object.function();
    long patienceMs = loading.patienceMs(requestedMs, scope.clock().steadyMillis());
    send(
        object,
        name,
        selection,
        null,
        patience(peer -> loading.needsAnswerOf(peer, function), function, patienceMs),
        end);
  }

  /** Joins the tombstones of a name from all nodes that hold it, and collects the ids in the deletions that they cannot send. The result is incomplete if any of those nodes is offline or silent. */
  public void fetchDeletions(ObjectKey object, String name, Consumer<Deletions> end) {
    send(
        object,
        name,
        DeletionPlan.ofSite(object, name, SiteNames.OWN, SyncPlan.MAX_HOPS, scope.directory()),
        end);
  }

  /**
   * Continues another node's {@link #fetchDeletions}.
   *
   * @param from the key of that node's site, or {@link SiteNames#OWN}
   */
  public void relayDeletions(
      ObjectKey object, String name, DeletionQuestion asked, String from, Consumer<Deletions> end) {
    DeletionPlan plan = from.equals(SiteNames.OWN)
        ? DeletionPlan.ofRelay(asked, scope.directory())
        : DeletionPlan.ofSite(
            object, name, from, Math.min(asked.getHops(), SyncPlan.MAX_HOPS), scope.directory());
    send(object, name, plan, end);
  }

  private void send(ObjectKey object, String name, DeletionPlan plan, Consumer<Deletions> end) {
    Map<FetchTarget, DeletionQuestion> questions = new LinkedHashMap<>();
    plan.questions().forEach((node, question) -> {
      FetchTarget peer = scope.peers().apply(node);
      if (peer != null && peer.connected) {
        questions.put(peer, question);
      }
    });
    DeletionFetch fetch = new DeletionFetch(
        questions, plan.isComplete() && questions.size() == plan.questions().size(), end);
    if (questions.isEmpty()) {
      fetch.run();
      return;
    }
    Selection selection = new Selection(List.copyOf(questions.keySet()), timeoutMs);
    Fetch.Patience patience = new Fetch.Patience(
        FetchTarget::isReachable, scope.clock().steadyMillis() + MAX_DELETIONS_WAIT_MS);
    send(object, name, selection, fetch, patience, fetch);
  }

  /** Only a reachable peer that has not confirmed the function is worth waiting for. One that cannot save does not answer. */
  private Fetch.Patience patience(Predicate<FetchTarget> isNeeded, String function, long ms) {
    return new Fetch.Patience(
        peer -> isNeeded.test(peer)
            && peer.isReachable()
            && !peer.cannotSave
            && !peer.isCaughtUp(function),
        scope.clock().steadyMillis() + ms);
  }

  /**
   * Returns true if this node has to ask other nodes before it answers a fetch, because it has not caught up with them.
   *
   * @param isForChild true if a child site asks; a peer asks the nodes of this site itself
   */
  public boolean mustRelay(ObjectKey object, String name, boolean isForChild) {
    return !relayedTo(object, name, isForChild).isEmpty();
  }

  /** Runs the fetch that {@link #mustRelay} has called for. */
  public void relay(ObjectKey object, String name, boolean isForChild, FetchEnd end) {
    List<FetchTarget> peers = relayedTo(object, name, isForChild);
    if (peers.isEmpty()) {
      end.run();
    } else {
      Selection selection = new Selection(peers, name.isEmpty() ? Loading.RELAY_MS : timeoutMs);
      send(
          object,
          name,
          selection,
          null,
          patience(peer -> true, object.function(), Loading.RELAY_MS),
          end);
    }
  }

  private List<FetchTarget> relayedTo(ObjectKey object, String name, boolean isForChild) {
    if (isForChild) {
      return select(object.function(), object, name, RestoreMode.NEVER).peers();
    }
    FetchTarget parent = parent(object, name);
    return parent == null || parent.isCaughtUp(object.function()) ? List.of() : List.of(parent);
  }

  /** See {@link io.miso.node.engine.table.Replication#isCatchingUp}. */
  public boolean isCatchingUp(String function) {
    return !firstRound(function).isDone() || awaitsAny(sources(function), function);
  }

  /** See {@link io.miso.node.engine.table.Replication#delaysListings}. A restart of an upstream node counts, because it may have brought a wider grant. */
  public boolean delaysListings(String function) {
    List<FetchTarget> upstream = upstream(function, null, "");
    Stream<FetchTarget> awaited = sources(function)
        .filter(peer -> upstream.contains(peer) || !peer.caughtUpBeforeRestart.contains(function));
    return !firstRound(function).isDone() || awaitsAny(awaited, function);
  }

  /**
   * Returns true if this node is still catching up with nodes whose data another node gets through it.
   *
   * @param isForChild true for a child site; a peer catches up with the nodes of this site itself
   */
  public boolean isRelayingCatchUp(String function, boolean isForChild) {
    return awaitsAny(sources(function).filter(peer -> isForChild || peer.isAcrossUplink), function);
  }

  /** Returns true if this node cannot finish catching up, because its heap or the disks of all senders are full, or because it has lost them during a scan. */
  public boolean isPartial(String function, Collection<FetchTarget> neighbours) {
    return sources(function).findAny().isPresent()
        ? scope.heap().functions().isFull(function)
            || sources(function).allMatch(peer -> peer.cannotSave && !peer.isCaughtUp(function))
        : neighbours.stream().anyMatch(peer -> peer.unfinishedScans.contains(function));
  }

  private boolean awaitsAny(Stream<FetchTarget> peers, String function) {
    return peers.anyMatch(peer -> awaits(peer, function));
  }

  /** A full heap here or a full disk there stops the transfer, and clients have to list and delete data to end that. */
  private boolean awaits(FetchTarget peer, String function) {
    return !scope.heap().functions().isFull(function)
        && !peer.isCaughtUp(function)
        && !peer.cannotSave;
  }

  /** Returns the reachable nodes of this site and its parent that may have data of a function. */
  private Stream<FetchTarget> sources(String function) {
    return Stream.concat(
            scope.directory().view().holdingPeers(function).stream(),
            upstreamNodes(function, null, "").stream())
        .map(scope.peers())
        .filter(peer -> peer != null && peer.isReachable());
  }

  /** Returns the nodes that a fetch from the parent site goes through: the parent's own, or else the peers that have an uplink. */
  private List<NodeId> upstreamNodes(String function, @Nullable ObjectKey object, String name) {
    Connections connections = scope.directory().topology().connections();
    if (!connections.reachesParent()) {
      return List.of();
    }
    UplinkState uplink = connections.uplinkTo(SiteNames.PARENT);
    NeighbourSite parent = scope.directory().view().sites().get(SiteNames.PARENT);
    Grant grant =
        uplink != null ? uplink.link().grant() : parent != null ? parent.grant() : Grant.ALL;
    if (object == null ? !grant.covers(function) : !grant.mayRead(object, name)) {
      return List.of();
    }
    return uplink == null ? connections.gateways() : List.of(uplink.node());
  }

  private List<FetchTarget> upstream(String function, @Nullable ObjectKey object, String name) {
    List<NodeId> nodes = upstreamNodes(function, object, name);
    return nodes.isEmpty()
        ? List.of()
        : nodes.stream()
            .map(scope.peers())
            .filter(peer -> peer != null && peer.connected)
            .toList();
  }

  private @Nullable FetchTarget parent(ObjectKey object, String name) {
    if (scope.directory().topology().connections().uplinkTo(SiteNames.PARENT) == null) {
      return null;
    }
    List<FetchTarget> own = upstream(object.function(), object, name);
    return own.size() == 1 && own.get(0).isAcrossUplink ? own.get(0) : null;
  }

  private void send(
      ObjectKey object,
      String name,
      Selection selection,
      @Nullable DeletionFetch deletions,
      Fetch.Patience patience,
      FetchEnd end) {
    long nowMs = scope.clock().steadyMillis();
    Fetch fetch = new Fetch(
        object,
        name,
        selection.peers(),
        deletions,
        nowMs + selection.deadlineMs(),
        nowMs + Math.max(timeoutMs, selection.deadlineMs()),
        () -> requiredPeers(object.function(), nowMs),
        patience,
        end,
        scope.events());
    deadlines.add(fetch);
    fetch.start();
    selection.peers().forEach(FetchTarget::flush);
  }

  /**
   * Returns the peers that a fetch awaits beyond its deadline. They did not wait for this node while it was offline, so its replica may be a deleted login. The running
   * scan delays the answer, and can make a near peer seem far.
   */
  private Stream<FetchTarget> requiredPeers(String function, long startMs) {
    return scope.waitForNear().contains(function)
            && scope.clock().steadyMillis() - startMs < MAX_CATCH_UP_WAIT_MS
        ? sources(function).filter(peer -> !peer.isAcrossUplink && awaits(peer, function))
        : Stream.empty();
  }

  /** See {@link Loading#needsParent}. */
  public boolean isLoadingFromParent(String function) {
    return loading.needsParent(function);
  }

  /** Takes the functions that a peer has confirmed. Call this regularly, because a confirmation counts only after peer discovery. */
  public void noteConfirmations(FetchTarget peer) {
    for (String function : peer.caughtUp) {
      if (loading.includes(function) && isConfirmedByAll(function)) {
        loading.end(function);
      }
    }
  }

  /** A holder or a parent that is unreachable counts too, because it may return with data that no other node has. */
  private boolean isConfirmedByAll(String function) {
    FunctionView view = scope.directory().view();
    return firstRound(function).isDone()
        && view.wantsHere(function)
        && (!view.hasParent() || scope.directory().topology().connections().reachesParent())
        && Stream.concat(
                view.holdingPeers(function).stream(), upstreamNodes(function, null, "").stream())
            .map(scope.peers())
            .allMatch(peer -> peer != null && peer.isCaughtUp(function));
  }

  /** Takes this node's changed membership record. */
  public void ownRow(FunctionRow row) {
    loading.want(FunctionView.wantedIn(row));
  }

  /** @param object null to select for any object of the function */
  private Selection select(
      String function, @Nullable ObjectKey object, String name, RestoreMode mode) {
    FunctionView view = scope.directory().view();
    List<NodeId> holders = view.holdingPeers(function);
    List<FetchTarget> upstream = upstream(function, object, name);
    if (holders.isEmpty() && upstream.isEmpty()) {
      return NOBODY;
    }
    // Peers withhold new names from a node whose heap is full.
    boolean asksAll = mode == RestoreMode.ALWAYS
        || !view.wantsHere(function)
        || scope.heap().functions().isFull(function)
        || !isCaughtUp(function, holders, upstream);
    if (!asksAll && mode != RestoreMode.NEAR) {
      return NOBODY;
    }
    List<FetchTarget> peers = new ArrayList<>(holders.size());
    for (NodeId holder : holders) {
      FetchTarget peer = scope.peers().apply(holder);
      if (peer != null && peer.connected) {
        peers.add(peer);
      }
    }
    for (FetchTarget peer : upstream) {
      if (!peers.contains(peer)) {
        peers.add(peer);
      }
    }
    if (asksAll) {
      return new Selection(peers, timeoutMs);
    }
    peers.removeIf(peer -> !peer.isNearAndResponsive());
    return new Selection(peers, nearDeadlineMs);
  }

  /** Every blind write asks this, so it builds no list. */
  private boolean isCaughtUp(String function, List<NodeId> holders, List<FetchTarget> upstream) {
    for (int i = 0; i < holders.size(); i++) {
      FetchTarget peer = scope.peers().apply(holders.get(i));
      if (peer != null && peer.connected && !peer.isCaughtUp(function)) {
        return false;
      }
    }
    return upstream.isEmpty() || upstream.stream().allMatch(peer -> peer.isCaughtUp(function));
  }
}
