package io.miso.node.replication.peer;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RelayRequest;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.function.Topology;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.primary.PrimaryHost;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.audit.DigestTable;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.ReceivedStates;
import io.miso.node.replication.fetch.Fetches;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.Joined;
import io.miso.node.replication.position.LogMark;
import io.miso.node.replication.rights.PeerRights;
import io.miso.node.replication.shipping.PendingJoins;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.replication.stream.UplinkLiveness;
import io.miso.node.replication.sync.SyncAnswer;
import io.miso.node.replication.sync.SyncOutcome;
import io.miso.node.replication.sync.SyncReport;
import io.miso.node.replication.sync.SyncWait;
import io.miso.node.replication.uplink.PeerUplink;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Routine;
import io.miso.node.runtime.Runner;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The actor logic around one {@link Peer}. It forwards local commands and the peer's frames, and
 * merges or joins a frame's contents before the frame takes effect. Lives as long as the peer is
 * known.
 *
 * <p>The event loop handles the routine commands of a peer that follows the log. A worker handles all others, because they may read the disk, compress, or take long.
 */
public final class PeerCore implements Core<PeerCore.Command> {
  /** A message to this actor. */
  @FunctionalInterface
  public interface Command {
    void on(PeerCore core);
  }

  /** A command that the event loop may handle. */
  @FunctionalInterface
  interface RoutineCommand extends Command, Routine {

    /** Returns false if this command needs a worker, even for a peer that follows the log. */
    default boolean isBrief(PeerCore core) {
      return true;
    }
  }

  private record Received(StreamLink link, PeerFrame frame, Runnable handled)
      implements RoutineCommand {
    @Override
    public boolean isBrief(PeerCore core) {
      return BriefWork.includes(frame, core.copies);
    }

    @Override
    public void on(PeerCore core) {
      core.take(link, frame, handled);
    }
  }

  /** Runs an action that reads the replicas under a name. */
  private record ReadName(ObjectKey object, String name, Runnable action)
      implements RoutineCommand {
    @Override
    public boolean isBrief(PeerCore core) {
      return core.copies.isCheapToRead(object, name);
    }

    @Override
    public void on(PeerCore core) {
      action.run();
    }
  }

  /** See {@link Peer#append}. */
  record Append(List<LogEntry> entries, long index, boolean isRelayed) implements RoutineCommand {
    @Override
    public boolean isBrief(PeerCore core) {
      return BriefWork.includes(entries);
    }

    @Override
    public void on(PeerCore core) {
      core.peer.append(entries, index, isRelayed, core.now());
    }
  }

  /** See {@link Peer#confirm}. */
  record Confirm(String function, LongConsumer confirmed) implements Command {
    @Override
    public void on(PeerCore core) {
      core.peer.confirm(function, confirmed, core.now());
    }
  }

  /** Sends a request, an invitation or an offer of rights. */
  record OnRights(Consumer<PeerRights> action) implements Command {
    @Override
    public void on(PeerCore core) {
      action.accept(core.rights);
    }
  }

  /** A stream passed the handshake; it replaces the one before. */
  record Attached(PeerIdentity identity, StreamLink link) implements Command {
    @Override
    public void on(PeerCore core) {
      core.attached(identity, link);
    }
  }

  /** This node's membership record changed. */
  record OwnRow(FunctionRow row) implements Command {
    @Override
    public void on(PeerCore core) {
      if (core.uplink == null) {
        core.peer.ownRow(row, core.now());
      } else {
        core.uplink.refresh(core.peer);
      }
    }
  }

  /** Sends the peer a frame about other nodes. */
  record Tell(PeerFrame frame) implements Command {
    @Override
    public void on(PeerCore core) {
      core.peer.send(frame);
    }
  }

  /** Replies once the peer has the covered data that this node has now, or is unreachable. */
  record Sync(Covered covered, Consumer<SyncAnswer> reply, CompletableFuture<Void> cancelled)
      implements Command {
    @Override
    public void on(PeerCore core) {
      core.stopIfCancelled(core.peer.sync(covered, core.answering(reply), core.now()), cancelled);
    }
  }

  /** Like {@link Sync}, for all tombstones of a function. */
  record SyncTombstones(
      String function, Consumer<SyncAnswer> reply, CompletableFuture<Void> cancelled)
      implements Command {
    @Override
    public void on(PeerCore core) {
      core.stopIfCancelled(
          core.peer.syncTombstones(function, core.answering(reply), core.now()), cancelled);
    }
  }

  /** See {@link PrimaryHost#deliver}. The function's changes must have been flushed. */
  record Deliver(String function, Consumer<PrimaryHost.Delivery> reply) implements Command {
    @Override
    public void on(PeerCore core) {
      core.peer.deliver(
          function,
          outcome -> reply.accept(
              switch (outcome) {
                case SAVED -> PrimaryHost.Delivery.COMPLETE;
                case UNSAVED, INCOMPLETE -> PrimaryHost.Delivery.IMPOSSIBLE;
                case UNANNOUNCED, FAILED -> PrimaryHost.Delivery.FAILED;
              }),
          core.now());
    }
  }

  /** Asks the peer to continue a sync. The reply is empty if it does not answer. */
  record Relay(RelayRequest request, Consumer<Optional<SyncReport>> reply) implements Command {
    @Override
    public void on(PeerCore core) {
      core.relays.ask(request, reply);
    }
  }

  /**
   * Runs the action once the covered pending changes are acknowledged or the peer is unreachable.
   * The action must only send a message.
   */
  record Drain(Predicate<CrdtKey> covers, Runnable drained) implements Command {
    @Override
    public void on(PeerCore core) {
      core.peer.drain(covers, drained, core.now());
    }
  }

  record GetStatus(CompletableFuture<PeerStatus> reply) implements Command {
    @Override
    public void on(PeerCore core) {
      reply.complete(core.peer.status(core.now()));
    }
  }

  /** The peer was removed permanently. */
  record Stop() implements Command {
    @Override
    public void on(PeerCore core) {
      core.runner.stop();
    }
  }

  /** After this long without an interruption, the two nodes are assumed to have exchanged the changes of an earlier partition. */
  private static final long IN_SYNC_AFTER_MS = 15 * 60_000;

  /** A batch with fewer states never pauses reading. */
  private static final int MANY_STATES = 100;

  /** While too many replicas wait for a commit, the next frame is read at most this much later. */
  private static final long MAX_READ_PAUSE_MS = 1_000;

  private static final Duration READ_POLL = Duration.ofMillis(50);

  private final PeerScope scope;
  private final PeersCore.Listeners listeners;
  private final Runner<Command> runner;
  private final PeerTraffic traffic;
  private final Intake intake;
  private final Peer peer;
  private final PeerBroadcasts broadcasts;
  private final PeerTable table;
  private final Topology topology;
  private final Copies copies;
  private final Fanout fanout;
  private final ForwardingJoin joins;
  private final PendingJoins pendingJoins;
  private final PeerRelays relays;
  private final TombstoneCatchUp tombstones;
  private final PeerRights rights;
  private final RouteExchange routes;

  /** Null if the peer is a node of this site. */
  private final @Nullable PeerUplink uplink;

  private PeerIdentity latestIdentity;

  /** The latest stream, which may have ended. */
  private @Nullable StreamLink stream;

  /** True while {@link PeerTable#streams} counts a stream of this peer. */
  private boolean isStreamCounted;

  private PeerCore(
      PeerScope scope,
      PeerTable table,
      PeerIdentity identity,
      PeersCore.Listeners listeners,
      PendingJoins pendingJoins,
      Runner<Command> runner) {
    this.scope = scope;
    this.pendingJoins = pendingJoins;
    this.listeners = listeners;
    this.runner = runner;
    this.traffic = new PeerTraffic(scope.settings().limits().functions(), scope.events());
    this.intake = new Intake(scope.objects().table(), scope.heap());
    this.table = table;
    this.topology = scope.directory().topology();
    this.fanout = new Fanout(scope.directory(), table, scope.settings().replication());
    SiteLink link = identity.uplink();
    this.uplink = link == null
        ? null
        : new PeerUplink(scope, table::isInSync, table.childFunctions, identity.id(), link);
    this.joins = new ForwardingJoin(
        scope.objects(),
        scope.durability(),
        fanout,
        uplink == null || uplink.isToParent() ? null : uplink::changedByChild);
    this.latestIdentity = identity;
    this.copies = Copies.forPeer(scope.objects().table(), () -> latestIdentity);
    this.peer = new Peer(
        scope.settings(),
        identity,
        uplink == null ? scope.directory()::view : uplink::view,
        copies,
        table.positions(),
        traffic,
        link == null ? scope.liveness().get() : new UplinkLiveness(link),
        new Effects(identity));
    this.relays = new PeerRelays(scope, table, peer, task -> runner.tell(core -> task.run()));
    this.tombstones = new TombstoneCatchUp(scope, peer, relays);
    this.rights =
        new PeerRights(scope, table, peer, copies, task -> runner.tell(core -> task.run()));
    this.routes = new RouteExchange(topology, peer, this::peerBecameGateway);
    this.broadcasts = new PeerBroadcasts(scope, table.broadcasts(), peer, runner);
    table.setFetchTarget(identity.id(), peer.fetchTarget());
    table.setOutage(identity.id(), peer.outage());
    table.setTombstones(identity.id(), peer::tombstones);
    runner.tellEvery("heartbeat", scope.settings().peers().heartbeatInterval(), PeerCore::tick);
  }

  private void attached(PeerIdentity identity, StreamLink link) {
    stream = link;
    latestIdentity = identity;
    if (!isStreamCounted) {
      isStreamCounted = true;
      table.streams.opened();
    }
    if (uplink == null) {
      if (routes.takeOutdatedQueue()) {
        peer.replaceQueueByScans();
      }
      peer.attached(identity, link, now());
      routes.attached();
    } else {
      uplink.streamOpened(peer);
      peer.attached(identity, link, now());
    }
    broadcasts.attached(link);
    relays.attached(link);
    rights.reset();
    updateTopology();
  }

  private void tick() {
    NodeId id = peer.identity().id();
    if (uplink != null && stream != null && peer.uses(stream)) {
      uplink.tick(stream, peer);
    }
    peer.tick(now());
    table.withFetches(fetches -> fetches.noteConfirmations(peer.fetchTarget()));
    relays.tick();
    tombstones.advance();

    rights.tick();
    broadcasts.tick();
    table.setConnected(id, peer.connectedForMs(now()) > 0);
    table.setInSync(id, peer.connectedForMs(now()) >= IN_SYNC_AFTER_MS);
    updateTopology();
    if (topology.takeRepair(id)) {
      peer.forwardNow(now());
    }
    table
        .positions()
        .storeIfDue(
            now(),
            function -> scope.directory().view().wantsHere(function)
                || scope.objects().table().has(function));
  }

  /** A peer without an uplink confirms only its own data. */
  private void peerBecameGateway() {
    table.withFetches(fetches -> peer.catchUpAgain(fetches::isLoadingFromParent, now()));
  }

  @SuppressWarnings("ReferenceEquality") // the target identifies this actor
  private void updateTopology() {
    if (table.fetchTarget(peer.identity().id()) != peer.fetchTarget()) {
      // The peer has been removed, and may have another actor by now.
      return;
    }
    if (uplink == null) {
      routes.update(now());
      table.primaries().setSuspected(peer.identity(), peer.hasStream() && !peer.reachable(now()));
    } else {
      topology.setUplink(uplink.state(peer, peer.connectedForMs(now()) >= IN_SYNC_AFTER_MS, now()));
    }
  }

  static Function<Runner<Command>, Core<Command>> of(
      PeerScope scope, PeerTable table, PeerIdentity identity, PeersCore.Listeners listeners) {
    PendingJoins pendingJoins = table.newPendingJoins(identity.id());
    return runner -> new PeerCore(scope, table, identity, listeners, pendingJoins, runner);
  }

  @Override
  public void handle(Command command) {
    for (Joined joined : pendingJoins.takeAll()) {
      peer.defer(joined, now());
    }
    command.on(this);
    releaseIfEnded();
  }

  /** For a full function, {@link Intake} compares the peer's states with those on disk. */
  @Override
  public boolean isBrief(Command command) {
    return command instanceof RoutineCommand routine
        && !scope.heap().functions().fullness().isFull()
        && peer.onlyFollowsLog(now())
        && routine.isBrief(this);
  }

  private void tellRoutine(RoutineCommand command) {
    runner.tell(command);
  }

  /** Releases what depends on the stream, if that has ended. */
  private void releaseIfEnded() {
    broadcasts.closeIfEnded();
    relays.failIfEnded();
    if (isStreamCounted && !peer.hasStream()) {
      isStreamCounted = false;
      table.streams.closed();
    }
  }

  /** Returns the state machine, for inspection. */
  Peer peer() {
    return peer;
  }

  long now() {
    return scope.clock().steadyMillis();
  }

  private Consumer<SyncOutcome> answering(Consumer<SyncAnswer> reply) {
    NodeInfo info = peer.identity().info();
    return outcome -> reply.accept(new SyncAnswer(info, outcome));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  private void stopIfCancelled(SyncWait wait, CompletableFuture<Void> cancelled) {
    cancelled.whenComplete((done, error) -> {
      if (!wait.isOver()) {
        runner.tell(core -> wait.cancel());
      }
    });
  }

  /** Returns a receiver that forwards an attached link's events to the peer's actor. */
  static StreamLink.Receiver receiver(Mailbox<Command> peer) {
    return new StreamLink.Receiver() {
      @Override
      public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
        peer.tell(new Received(link, frame, handled));
      }

      @Override
      public void closed(StreamLink link, @Nullable Throwable cause) {
        peer.tell(core -> {
          if (core.peer.uses(link)) {
            core.peer.detached(core.now());
            core.updateTopology();
          }
        });
      }
    };
  }

  private void take(StreamLink link, PeerFrame frame, Runnable handled) {
    if (!peer.uses(link)) {
      handled.run();
      return;
    }
    peer.heard(frame, now());
    try {
      PeerFrame plain =
          FrameCompression.inflate(frame, scope.settings().replication().maxFrameBytes());
      if (isIgnored(plain)) {
        handled.run();
      } else {
        merge(link, plain, handled);
      }
    } catch (MalformedStateException e) {
      handled.run();
      malformed(link, e);
    }
  }

  /**
   * Returns true if the peer was removed from the cluster. Tombstones may have been collected
   * without it, so its states could resurrect deleted data. It learns of its removal and takes
   * a new id (docs/adr/0015-recovery.md).
   */
  private boolean isGone() {
    return uplink == null
        ? scope.directory().view().isGone(peer.identity().id())
        : !uplink.isAdmitted();
  }

  private boolean isIgnored(PeerFrame frame) {

    if (uplink == null) {
      return isGone() && !isOfTheOverlay(frame);
    }
    return switch (frame.getFrameCase()) {
      case FUNCTION_TABLE, KNOWN_NODES, ROUTES -> true;
      case FUNCTION_ROW, HEARTBEAT, GOODBYE -> false;
      default -> !uplink.isAdmitted();
    };
  }

  private static boolean isOfTheOverlay(PeerFrame frame) {
    return switch (frame.getFrameCase()) {
      case FUNCTION_ROW, FUNCTION_TABLE, HEARTBEAT, KNOWN_NODES, GOODBYE -> true;
      default -> false;
    };
  }

  private static void malformed(StreamLink link, MalformedStateException e) {
    link.end(
        Frames.goodbye(Goodbye.Reason.MALFORMED, String.valueOf(e.getMessage())),
        new PeerFaultException("sent a malformed state (" + e.getMessage() + ")"));
  }

  /**
   * Merges or joins the accepted contents of a frame, or nothing if any part is malformed. A merged
   * membership record applies to every later flush, so no change is missed in between.
   */
  private void merge(StreamLink link, PeerFrame frame, Runnable handled)
      throws MalformedStateException {
    Runnable counted = () -> runner.tell(core -> core.count(link, frame, handled));
    if (uplink != null) {
      uplink.check(frame);
    }
    switch (frame.getFrameCase()) {
      case FUNCTION_ROW -> {
        if (uplink == null) {
          scope.rows().heard(rows(frame), counted);
        } else {
          uplink.heard(frame.getFunctionRow(), link, peer, counted);
          table.positions().noteRemovedByParent(uplink.removedByParent());
        }
      }
      case FUNCTION_TABLE -> scope.rows().heard(rows(frame), counted);
      case BATCH -> join(link, frame, handled);
      case RIGHTS_INVITATION -> {
        List<Incoming> states = flatten(decode(frame));
        // A full node takes no new CRDT, and so declines the invitation.
        states.removeIf(
            state -> scope.heap().functions().isFull(state.key().object().function())
                && !copies.isHere(state.key()));
        join(frame, states, counted);
      }
      case RIGHTS_ANSWER -> join(frame, flatten(decode(frame)), counted);
      case FETCH_ANSWER, RESTORE_ANSWER -> {
        if (Frames.states(frame).isEmpty()) {
          count(link, frame, handled);
        } else {
          join(
              frame,
              flatten(decode(frame)),
              () -> tellRoutine(core -> core.count(link, frame, handled)));
        }
      }
      default -> count(link, frame, handled);
    }
  }

  private void join(PeerFrame frame, List<Incoming> states, Runnable joined) {
    joins.join(peer.identity(), frame.getSourcesList(), states, damaged -> {}, joined);
  }

  private void join(StreamLink link, PeerFrame frame, Runnable handled)
      throws MalformedStateException {
    Batch batch = frame.getBatch();
    traffic.batchReceived(batch.getSerializedSize());
    List<List<Incoming>> parts = decode(frame);
    boolean continuesScan = false;
    for (EncodedStates entry : batch.getEncodedList()) {
      continuesScan |= entry.hasBulk() && !entry.getBulk().getLast();
    }
    if (continuesScan) {
      scope.durability().expectBurst();
    }
    Set<String> functions = new HashSet<>();
    int count = 0;
    for (List<Incoming> part : parts) {
      functions.addAll(ForwardingJoin.functionsOf(part));
      count += part.size();
    }
    boolean isSmall = count < MANY_STATES;
    Consumer<BatchRefusal> joined = untaken -> {
      traffic.refused(Intake.count(untaken));
      if (isSmall) {
        handled.run();
      } else {
        readOn(handled, now());
      }
      if (peer.uses(link)) {
        peer.joined(batch, functions, untaken, now());
      }
    };
    PeerIdentity origin = peer.identity();
    BatchJoin.Step step = (states, damaged, next) ->
        joins.join(origin, frame.getSourcesList(), states, damaged, next);
    new BatchJoin(step, intake, peer, task -> tellRoutine(core -> task.run()), parts, joined)
        .next();
  }

  /** Reads from a peer no faster than storage writes and evicts its states. */
  private void readOn(Runnable next, long sinceMs) {
    if ((scope.durability().unsaved() > scope.heap().spareReplicas()
            || !scope.heap().hasRoomToCommit(scope.durability().unsavedBytes())
            || scope.objects().isEvictionBehind())
        && now() - sinceMs < MAX_READ_PAUSE_MS) {
      runner.tellAfter(next, READ_POLL, core -> core.readOn(next, sinceMs));
    } else {
      next.run();
    }
  }

  /** Returns the peer's own membership record, or its whole table. */
  private FunctionTable rows(PeerFrame frame) {
    return frame.hasFunctionRow()
        ? FunctionTable.newBuilder()
            .addRows(frame.getFunctionRow().toBuilder()
                .setNodeId(peer.identity().id().toBytes()))
            .build()
        : frame.getFunctionTable();
  }

  /** Returns the states of a frame that the peer may change, in the parts that are joined in one step each. */
  private List<List<Incoming>> decode(PeerFrame frame) throws MalformedStateException {
    ReceivedStates received = ReceivedStates.decode(
        Frames.states(frame), scope.settings().replication().maxFrameBytes());
    if (uplink != null) {
      for (List<Incoming> part : received.parts()) {
        uplink.requireGranted(part);
      }
    }
    received.countIn(traffic);
    if (!received.parts().isEmpty()) {
      table.positions().noteJoin();
    }
    return received.parts();
  }

  private static List<Incoming> flatten(List<List<Incoming>> parts) {
    List<Incoming> states = new ArrayList<>();
    parts.forEach(states::addAll);
    return states;
  }

  /** Lets a frame take effect, after its accepted contents have been merged or joined. */
  private void count(StreamLink link, PeerFrame frame, Runnable handled) {
    handled.run();
    if (!peer.uses(link)) {
      return;
    }
    if (uplink != null && frame.hasFunctionRow()) {
      // First, so that no change falls between the first scan and the queue.
      uplink.refresh(peer);
      updateTopology();
    }
    try {
      if (frame.hasRelayRequest()) {
        relays.serve(frame.getRelayRequest());
      } else if (frame.hasBroadcast() || frame.hasBroadcastHandled()) {
        broadcasts.take(frame);
      } else if (PeerRights.handles(frame)) {
        rights.take(link, frame);
      } else if (!frame.hasFunctionRow() || !isGone()) {
        peer.take(frame, now());
      }
    } catch (MalformedStateException e) {
      malformed(link, e);
      return;
    }
    switch (frame.getFrameCase()) {
      case FUNCTION_ROW -> {
        listeners.rowReceived().accept(peer.identity());
        if (uplink == null) {
          table.primaries().heard(peer.identity());
          fanout.forward(peer.identity().id(), rows(frame));
          tombstones.advance();
        }
      }
      case HEARTBEAT -> {
        if (uplink == null) {
          scope.rows().alive(peer.identity().id());
          routes.heard(frame.getHeartbeat());
          table.primaries().heartbeat(peer.identity());
        }
      }
      case ROUTES -> routes.heard(frame.getRoutes());
      case RELAY_ANSWER -> relays.answered(frame.getRelayAnswer());
      case KNOWN_NODES -> listeners.introduced().accept(frame.getKnownNodes());
      case GOODBYE -> {
        if (uplink != null) {
          uplink.heard(frame.getGoodbye());
        } else if (frame.getGoodbye().getForGood()) {
          listeners.departed().accept(peer.identity());
        }
        link.close();
      }
      default -> {
        // Irrelevant to the overlay.
      }
    }
  }

  @Override
  public void stopped() {
    peer.close();
    releaseIfEnded();

    if (table.get(peer.identity().id()) == null) {
      topology.remove(peer.identity().id());
      rights.reset();
    }
  }

  /** Executes the effects that the state machine requests. */
  private final class Effects implements Peer.Effects {
    private final PeerIdentity identity;

    private Effects(PeerIdentity identity) {
      this.identity = identity;
    }

    @Override
    public void wakeAfter(long ms) {
      RoutineCommand wake = core -> core.peer.wake(core.now());
      runner.tellAfter("wake", Duration.ofMillis(ms), wake);
    }

    @Override
    public boolean isOnLoop() {
      return runner.isOnLoop();
    }

    @Override
    public void wakeForFetches() {
      tellRoutine(core -> core.peer.flushFetches(core.now()));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
    public void mark(String function, Feeds.Freshness freshness, Consumer<LogMark> marked) {
      table
          .log
          .mark(scope.objects(), function, freshness, now())
          .thenAccept(mark -> runner.tell(core -> {
            marked.accept(mark);
            core.peer.proceed(core.now());
          }));
    }

    @Override
    public boolean hasExpired(Crdt<?> state) {
      return state.expires() && !state.at(scope.clock().millis()).isLive();
    }

    @Override
    public void readDigests(Set<String> functions, Consumer<DigestTable> then) {
      SiteLink link = identity.uplink();
      Prefixes prefixes = link == null ? Prefixes.ALL : link.grant().readable();
      Predicate<CrdtKey> isKnown = latestIdentity::knows;
      scope.objects().runAudit(() -> {
        DigestTable digests =
            new DigestTable(scope.objects().table(), functions, isKnown.and(prefixes::matches));
        runner.tell(core -> then.accept(digests));
      });
    }

    @Override
    public long steadyMs() {
      return now();
    }

    @Override
    public boolean misses(NodeId node) {
      // A position in the log of an offline node is needed to review its data when it returns.
      return !topology.connections().reaches(node)
          || topology.connections().missedBy(node).contains(identity.id());
    }

    @Override
    public boolean isSaved() {
      return scope.durability().refusal().isEmpty();
    }

    @Override
    public int receivers(String function) {
      return Math.max(1, scope.directory().view().interestedPeers(function).size());
    }

    @Override
    public Fullness fullness() {
      return scope.heap().functions().fullness();
    }

    @Override
    public long timeMs() {
      return scope.clock().reportedMillis();
    }

    @Override
    public void hasTime(long millis) {
      // Children are many and less trusted, so they have no say in their parent's time.
      if (uplink == null || uplink.isToParent()) {
        scope.clock().hasTime(peer.identity().id(), millis);
      }
    }

    @Override
    public long knownRoutesVersion() {
      return routes.knownVersion();
    }

    @Override
    public boolean mustRelay(ObjectKey object, String name) {
      Fetches fetches = table.fetches.getNow(null);
      return fetches != null
          && (uplink == null || (!uplink.isToParent() && uplink.mayRead(object, name)))
          && fetches.mustRelay(object, name, uplink != null);
    }

    @Override
    public boolean isRelayingCatchUp(String function) {
      // The peer must learn of a lost uplink first, or it would take the confirmation for the
      // parent's.
      if (uplink == null && routes.hasUnsentChange()) {
        return true;
      }
      Fetches fetches = table.fetches.getNow(null);
      return fetches != null
          && (uplink == null || !uplink.isToParent())
          && fetches.isRelayingCatchUp(function, uplink != null);
    }

    @Override
    public void relayFetch(ObjectKey object, String name, Runnable fetched) {
      table
          .fetches
          .join()
          .relay(object, name, uplink != null, () -> runner.tell(core -> fetched.run()));
    }

    @Override
    public Deletions droppedTombstone(CrdtKey key) {
      return scope.objects().droppedTombstones().deletions(key);
    }

    @Override
    public void relayDeletions(RestoreRequest request, Consumer<Deletions> fetched) {
      Fetches fetches = table.fetches.getNow(null);
      if (fetches == null) {
        fetched.accept(Deletions.UNKNOWN);
        return;
      }
      SiteLink from = peer.identity().uplink();
      fetches.relayDeletions(
          Frames.object(request.getAddress()),
          request.getAddress().getName(),
          request.getDeletions(),
          from == null ? SiteNames.OWN : from.key(),
          found -> runner.tell(core -> fetched.accept(found)));
    }

    @Override
    public void whenSafe(boolean isUnhurried, Consumer<Boolean> action) {

      if (!scope.durability().keeps()) {
        action.accept(true);
      } else if (isUnhurried) {
        scope.durability().whenSafeShortly(isSafe -> tellRoutine(core -> action.accept(isSafe)));
      } else {
        scope.durability().whenSafe(isSafe -> runner.tell(core -> action.accept(isSafe)));
      }
    }

    @Override
    public boolean flushName(
        ObjectKey object, String name, Consumer<Map<CrdtKey, Published>> flushed) {
      boolean canSave = scope.durability().refusal().isEmpty();
      if (canSave) {
        scope
            .objects()
            .flushName(
                object,
                name,
                states -> runner.tell(new ReadName(object, name, () -> flushed.accept(states))));
      }
      return canSave;
    }
  }
}
