package io.miso.node.replication.peer;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.RelayRequest;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.sync.SyncAnswer;
import io.miso.node.replication.sync.SyncCore;
import io.miso.node.replication.sync.SyncOutcome;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.replication.sync.SyncReport;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The two things that a sync asks of a peer's actor: to deliver the data, and to relay the wait. Each step ends exactly once, in the sync's actor. */
final class SyncSteps implements SyncCore.Steps {
  /** A gateway starts to keep a function a round trip after its first use. */
  private static final Duration RETRY = Duration.ofMillis(50);

  /** A relayed wait ends this much sooner, so that its report arrives in time. */
  private static final int MARGIN_PARTS = 10;

  private final PeerTable table;
  private final SyncPlan plan;
  private final NodeClock clock;
  private final Runner<Runnable> runner;
  private final CompletableFuture<Void> over;
  private final long deadlineMs;

  /** For each watched actor, what fails its open steps. */
  private final Map<Mailbox<PeerCore.Command>, Set<Runnable>> open = new HashMap<>();

  /** @param over completes when the sync ends */
  SyncSteps(
      PeerTable table,
      SyncPlan plan,
      NodeClock clock,
      Runner<Runnable> runner,
      CompletableFuture<Void> over) {
    this.table = table;
    this.plan = plan;
    this.clock = clock;
    this.runner = runner;
    this.over = over;
    this.deadlineMs = clock.steadyMillis() + plan.timeout().toMillis();
  }

  /** Starts a sync with the peers of a table. */
  static SyncCore startSync(
      PeerScope scope,
      PeerTable table,
      SyncPlan plan,
      CompletableFuture<SyncReport> reply,
      Runner<Runnable> runner) {
    return new SyncCore(
        scope,
        over -> new SyncSteps(table, plan, scope.clock(), runner, over),
        plan,
        reply,
        runner);
  }

  @Override
  public void afterJoins(Runnable action) {
    table.log.afterJoins(action);
  }

  @Override
  public NodeInfo describe(NodeId node) {
    PeerIdentity identity = table.identity(node);
    return identity == null ? new NodeInfo(node.hex(), node.hex(), "") : identity.info();
  }

  @Override
  public boolean mayRelayTombstones(NodeId node) {
    PeerIdentity identity = table.identity(node);
    return identity != null && identity.knowsDocuments();
  }

  /** Delivers the covered data to a peer. */
  @Override
  public void deliver(NodeId node, Consumer<SyncAnswer> then) {
    step(node, new SyncAnswer(describe(node), SyncOutcome.FAILED), then, (peer, done) -> {
      if (plan.isOfTombstones()) {
        peer.tell(new PeerCore.SyncTombstones(plan.function(), done, over));
        return;
      }
      List<Covered> covered = plan.coveredFor(table.identity(node));
      AtomicInteger left = new AtomicInteger(covered.size());
      Consumer<SyncAnswer> counted = answer -> {
        if (!answer.acknowledged() || left.decrementAndGet() == 0) {
          done.accept(answer);
        }
      };
      covered.forEach(each -> peer.tell(new PeerCore.Sync(each, counted, over)));
    });
  }

  /** Like {@link #deliver}, for a node that is about to want the function if it does not yet. */
  @Override
  public void deliverToGateway(NodeId node, Consumer<SyncAnswer> then) {
    deliver(node, answer -> {
      if (answer.outcome() == SyncOutcome.UNANNOUNCED) {
        runner.tellAfter(then, RETRY, () -> deliverToGateway(node, then));
      } else {
        then.accept(answer);
      }
    });
  }

  /**
   * Asks a node that has the covered data to continue.
   *
   * @param then receives nothing if the node does not answer
   */
  @Override
  public void relay(
      NodeId node, RelayRequest.Builder request, Consumer<Optional<SyncReport>> then) {
    long leftMs = deadlineMs - clock.steadyMillis();
    RelayRequest complete = PeerRelays.withSubject(request, plan, table.identity(node))
        .setTimeoutMs((int) Math.max(1, leftMs - leftMs / MARGIN_PARTS))
        .build();
    step(
        node,
        Optional.empty(),
        then,
        (peer, done) -> peer.tell(new PeerCore.Relay(complete, done)));
  }

  private <T> void step(
      NodeId node,
      T ifStopped,
      Consumer<T> then,
      BiConsumer<Mailbox<PeerCore.Command>, Consumer<T>> start) {
    Mailbox<PeerCore.Command> peer = table.get(node);
    if (peer == null) {
      runner.tell(() -> then.accept(ifStopped));
      return;
    }
    Set<Runnable> steps = open.get(peer);
    if (steps == null) {
      steps = new LinkedHashSet<>();
      open.put(peer, steps);
      runner.whenOver(peer, () -> stopped(peer));
    }
    Set<Runnable> ofPeer = steps;
    Runnable fail = () -> then.accept(ifStopped);
    ofPeer.add(fail);
    start.accept(
        peer,
        result -> runner.tell(() -> {
          if (ofPeer.remove(fail)) {
            then.accept(result);
          }
        }));
  }

  private void stopped(Mailbox<PeerCore.Command> peer) {
    Set<Runnable> steps = requireNonNull(open.remove(peer));
    List<Runnable> failures = List.copyOf(steps);
    steps.clear();
    failures.forEach(Runnable::run);
  }
}
