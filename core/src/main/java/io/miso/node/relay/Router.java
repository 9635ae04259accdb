package io.miso.node.relay;

import io.miso.grpc.replication.v1.CallFrame;
import io.miso.node.engine.Engine;
import io.miso.node.engine.watch.Watch;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import io.miso.node.query.LiveFeed;
import io.miso.node.query.Queries;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides which calls may go straight to the engine, and takes all others. It outlives the node's id. Thread-safe; nothing blocks. */
public final class Router implements Primaries.Calls {
  static final Refused NO_MEMORY = new Refused(
      Reason.BUSY,
      "",
      "the calls that wait for other nodes take too much of this node's heap; try again, or raise the node's -Xmx");

  private static final int HEAP_SHARE = 8;

  /** Starts an actor whose failure stops the node. */
  public interface Host {
    <M> Mailbox<M> startVital(String name, Function<Runner<M>, Core<M>> core);
  }

  private record Identity(NodeId id, Primaries primaries, Mailbox<Consumer<PeersCore>> peers) {}

  final NodeSettings settings;
  final NodeClock clock;
  final LimitCounts limits;
  final Engine engine;
  private final Queries queries;
  final ClientMemory.Account memory;
  final Set<PlainWatch> plainWatches = ConcurrentHashMap.newKeySet();
  final Mailbox<Consumer<RouterCore>> core;

  private final Map<String, ReplyGate> nearGates = new HashMap<>();

  /** The number of unfinished calls by function. Later calls must not overtake them. */
  private final Map<String, Integer> openCalls = new ConcurrentHashMap<>();

  private volatile @Nullable Identity identity;
  private volatile @Nullable NodeOperations operations;

  /** False until a function has a primary, or holds its replies. */
  private volatile boolean isNeeded;

  /** Starts the actor. {@link #attach} must follow. */
  public Router(
      NodeSettings settings,
      NodeClock clock,
      LimitCounts limits,
      Engine engine,
      Queries queries,
      Host host) {
    this.settings = settings;
    this.clock = clock;
    this.limits = limits;
    this.engine = engine;
    this.queries = queries;
    this.memory = limits.clientMemory().open(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    for (String function : settings.functions().waitForNear()) {
      ObjectKey databases = ObjectKey.database(function, 0);
      nearGates.put(function, action -> awaitReceipts(databases, null, () -> action.accept(true)));
    }
    this.isNeeded = !nearGates.isEmpty() || !settings.failover().functions().isEmpty();
    this.core = host.startVital("relay", runner -> new RouterCore(this, runner));
  }

  /** Switches to the routes and peers of a node id, before any stream opens under it. */
  public void attach(NodeId id, Primaries primaries, Mailbox<Consumer<PeersCore>> peers) {
    identity = new Identity(id, primaries, peers);
    primaries.relayWith(this);
    changed();
  }

  /** Sets the operations that use this node's engine, whatever the route. */
  public void runWith(NodeOperations direct) {
    operations = direct;
  }

  /** Returns the queries over this node's own replicas. */
  public Queries queries() {
    return queries;
  }

  /** Returns false if all calls may go straight to the engine. */
  public boolean isNeeded() {
    return isNeeded;
  }

  /** Returns true if a call must be {@linkplain #submit submitted}. */
  public boolean takes(String function, Call.Access access) {
    return isNeeded
        && (mayHaveFailover(function)
            || openCalls.containsKey(function)
            || (access != Call.Access.READ && identity().primaries().hasPrimary(function))
            || (access == Call.Access.WRITE && nearGates.containsKey(function)));
  }

  /** Returns true if no caller may read this node's copy of a function without waiting. */
  public boolean hasFailover(String function) {
    return isNeeded && route(function).hasFailover();
  }

  private boolean mayHaveFailover(String function) {
    return hasFailover(function) || settings.failover().functions().contains(function);
  }

  /** Returns true if this node's replicas have the results of all writes of a function's sessions. They lack those that were relayed, or that a failover has erased. */
  public boolean recordsAllWrites(String function) {
    return recordingEpoch(function) >= 0;
  }

  /** Returns the epoch of a function's primary if this node {@linkplain #recordsAllWrites records all writes} in it, and otherwise -1. */
  public long recordingEpoch(String function) {
    if (!isNeeded) {
      return 0;
    }
    return mayHaveFailover(function) ? -1 : identity().primaries().localEpoch(function, nodeId());
  }

  /** Returns the gate for writes to a function's databases, or null if they wait for no near peer. */
  public @Nullable ReplyGate nearGate(String function) {
    return nearGates.get(function);
  }

  /** Runs a call where its function is served, after the same client's earlier calls for its name. Cancelling the future ends the wait. */
  public <T> CompletableFuture<T> submit(
      Call<T> call, Object client, @Nullable RestoreMode mode, Deadline deadline) {
    RoutedCall<T> routed = new RoutedCall<>(this, call, mode, deadline, null);
    if (routed.admit(0)) {
      core.tell(actor -> actor.add(routed, client));
    }
    return routed.result;
  }

  /** Answers a resent write that this node has applied, wherever the primary is now. With failover, this node's record says nothing about the function's data. */
  public <T> CompletionStage<T> answerFromRecord(Call<T> call, @Nullable RestoreMode mode) {
    return hasFailover(call.function())
        ? CompletableFuture.failedStage(new UnconfirmedException("a write to function '"
            + call.function() + "' is unconfirmed: the function has changed to automatic failover"))
        : call.local.apply(operations(mode), Deadline.NONE).thenCompose(result -> {
          CompletableFuture<T> received = new CompletableFuture<>();
          whenReceived(call.object, null, () -> received.complete(result));
          return received;
        });
  }

  /** See {@link NodeOperations#watch}. */
  public Watched watch(
      ObjectKey object, WatchedNames names, @Nullable RestoreMode mode, Runnable ready) {
    if (mayHaveFailover(object.function())) {
      RoutedWatch watch = new RoutedWatch(this, object, names, mode, ready);
      core.tell(watch::start);
      return watch;
    }
    OwnWatch own = watchOwnCopy(object, names, mode, ready);
    PlainWatch watch = new PlainWatch(this, object.function(), own.watched(), own.end());
    plainWatches.add(watch);
    watch.check();
    return watch;
  }

  /** A watch on this node's own copy, and the means to end it with a failure. */
  record OwnWatch(Watched watched, Consumer<Throwable> end) {}

  OwnWatch watchOwnCopy(
      ObjectKey object, WatchedNames names, @Nullable RestoreMode mode, Runnable ready) {
    if (names instanceof WatchedNames.Matching matching) {
      LiveFeed feed = queries.watch(object.function(), matching.query(), ready);
      return new OwnWatch(feed, feed::end);
    }
    Watch watch = engine.watch(object, names, mode, ready);
    return new OwnWatch(watch, watch::end);
  }

  @Override
  public void changed() {
    if (identity().primaries().hasHadAnyPrimary()) {
      isNeeded = true;
    }
    if (isNeeded) {
      core.tell(actor -> {
        plainWatches.forEach(PlainWatch::check);
        actor.routesChanged();
      });
    }
  }

  @Override
  public void received(PeerLink link, CallFrame frame, Runnable handled) {
    isNeeded = true;
    core.tell(actor -> {
      handled.run();
      actor.received(link, frame);
    });
  }

  Route route(String function) {
    return identity().primaries().route(function);
  }

  NodeId nodeId() {
    return identity().id();
  }

  boolean hasOperations() {
    return operations != null;
  }

  NodeOperations operations(@Nullable RestoreMode mode) {
    NodeOperations direct = Objects.requireNonNull(operations);
    return mode == null ? direct : direct.withRestoreMode(mode);
  }

  void countCalls(String function, int change) {
    openCalls.merge(function, change, (before, more) -> before + more == 0 ? null : before + more);
  }

  /** Runs an action in the actor once the nodes that may read a write next have it: its origin, and the near peers if the function waits for them. */
  void whenReceived(ObjectKey object, @Nullable PeerLink origin, Runnable action) {
    if (origin == null && !nearGates.containsKey(object.function())) {
      action.run();
    } else {
      awaitReceipts(
          object,
          origin == null ? null : origin.identity().id(),
          () -> core.tell(actor -> action.run()));
    }
  }

  private void awaitReceipts(ObjectKey object, @Nullable NodeId origin, Runnable action) {
    identity().peers().tell(peers -> peers.receipts().await(object, origin, action));
  }

  private Identity identity() {
    return Objects.requireNonNull(identity);
  }
}
