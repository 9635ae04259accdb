package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.function.DiscoveryCommand.HandedOver;
import io.miso.node.function.OwnRow.Registration;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.LimitException;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of function discovery. It writes this node's membership record, merges the
 * records of other nodes from any source, and publishes them as a {@link FunctionView}.
 */
public final class FunctionsCore implements Core<DiscoveryCommand> {
  /**
   * Callbacks that run while a change is handled.
   *
   * @param handOver sends a function's pending changes after its last lease on this node has ended,
   *     then runs the action, which must only send a message
   * @param ended reports that the function no longer runs here
   * @param holds returns whether this node has a replica of a function
   * @param gone reports that an absent node was removed
   * @param forgotten reports once, with this node's record, that the node needs a new id;
   *     returns the mailbox that handles local functions' requests from then on
   */
  public record Listeners(
      BiConsumer<String, Runnable> handOver,
      Consumer<String> ended,
      Predicate<String> holds,
      Consumer<NodeId> gone,
      Function<FunctionRow, CompletionStage<Mailbox<DiscoveryCommand>>> forgotten) {}

  private final FunctionScope scope;
  private final Listeners listeners;
  private final Runner<DiscoveryCommand> runner;
  private final OwnRow own;
  private final FunctionRows rows;
  private final Endings endings = new Endings();
  private boolean forgotten;

  /**
   * The state machine that continues under a new id. This one
   * then only completes the endings in progress, so that every caller gets a response.
   */
  private @Nullable CompletionStage<Mailbox<DiscoveryCommand>> successor;

  private FunctionsCore(FunctionScope scope, Listeners listeners, Runner<DiscoveryCommand> runner) {
    this.scope = scope;
    this.listeners = listeners;
    this.runner = runner;
    this.own = new OwnRow(
        scope.self(),
        scope.incarnation(),
        scope.settings().limits().instancesPerFunction(),
        scope.before());
    if (scope.directory().hadSiteTombstones()) {
      own.setHasSiteTombstones();
    }
    scope.failover().onChange(() -> runner.tell(new DiscoveryCommand.FailoverChanged()));
    own.setOrdered(scope.failover().names());
    this.rows = new FunctionRows(
        scope.directory().view(),
        scope.directory().absences(),
        scope.directory().topology(),
        scope.self(),
        scope.settings(),
        own,
        new FunctionRows.Effects(
            this::publish,
            scope.strategy()::publish,
            scope.strategy()::publish,
            scope.strategy()::publish,
            listeners.gone(),
            () -> forgotten = true),
        scope.uses().now());
    runner.tellEvery(
        "check", scope.settings().functions().checkInterval(), new DiscoveryCommand.Check());
    scope.uses().onActivated(function -> runner.tell(new DiscoveryCommand.Used(function)));
    scope.strategy().deliverTo(new Receiver());
  }

  public static Function<Runner<DiscoveryCommand>, Core<DiscoveryCommand>> of(
      FunctionScope scope, Listeners listeners) {
    return runner -> new FunctionsCore(scope, listeners, runner);
  }

  @Override
  public void handle(DiscoveryCommand message) {
    message.applyTo(this);
  }

  private void publish(FunctionView view) {
    scope.uses().setParent(view.sites().hasHadChildren());
    scope.directory().publish(view);
  }

  void orderedChanged() {
    publishIf(own.setOrdered(scope.failover().names()));
  }

  /** Handles the first call of a function since its lease ended. */
  void used(String function) {
    if (successor == null) {
      endings.over(function);
      publishIf(own.used(function));
    }
  }

  /** Records that this node now has state of a function. */
  void held(String function) {
    publishIf(own.held(function));
  }

  /**
   * Records that the last replica of a function was dropped. The message for a concurrently created
   * replica may arrive before or after this one, so the current state is checked again.
   */
  void released(String function) {
    publishIf(!listeners.holds().test(function) && own.released(function));
  }

  /**
   * Registers an instance. The reply is true if it is new, or a {@link LimitException} at a limit.
   */
  void register(
      String function,
      String pod,
      String nodeName,
      String nodeIp,
      CompletableFuture<Boolean> reply) {
    if (isHandedOn(new DiscoveryCommand.Register(function, pod, nodeName, nodeIp, reply))) {
      return;
    }
    Optional<FunctionUse> use = scope.uses().local(function);
    if (use.isEmpty()) {
      reply.completeExceptionally(new LimitException(
          "function limit reached: this node has " + scope.settings().limits().functions()
              + " functions " + scope.limits().refusedBy(Limit.FUNCTIONS)));
      return;
    }
    own.evictStaleInstance(function, pod, leaseStartMs());
    Registration result =
        own.register(function, pod, nodeName, nodeIp, scope.uses().now());
    if (result == Registration.TOO_MANY) {
      reply.completeExceptionally(new LimitException("instance limit reached: function '" + function
          + "' has " + scope.settings().limits().instancesPerFunction() + " instances on this node "
          + scope.limits().refusedBy(Limit.INSTANCES_PER_FUNCTION)));
    } else {
      endings.over(function);
      use.get().touch();
      publishIf(true);
      reply.complete(result == Registration.NEW);
    }
  }

  /**
   * Unregisters an instance. The reply is true if it was registered. For the last instance, the
   * reply waits until the function's pending changes are sent.
   */
  void unregister(String function, String pod, CompletableFuture<Boolean> reply) {
    if (isHandedOn(new DiscoveryCommand.Unregister(function, pod, reply))) {
      return;
    }
    if (!own.unregister(function, pod)) {
      reply.complete(false);
      return;
    }
    publishIf(true);
    if (!own.hasInstances(function)) {
      end(function);
    }
    endings.whenOver(function, () -> reply.complete(true));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  private boolean isHandedOn(DiscoveryCommand message) {
    if (successor != null) {
      successor.thenAccept(next -> next.tell(message));
    }
    return successor != null;
  }

  /** Announces that this node is shutting down, and which peers should keep its functions. */
  void setLeaving(Map<String, NodeId> keepers) {
    own.setLeaving(keepers);
    publishIf(true);
  }

  /** Removes an instance. Its function still runs here until the lease ends. */
  void instanceGone(String function, String pod) {
    publishIf(own.unregister(function, pod));
  }

  /**
   * Handles the local removal of a peer. A peer that was dropped only because of a limit may still
   * be alive for other nodes, so its record stays.
   *
   * @param forGood whether the node never returns under this id, which is then announced to all
   */
  void forget(NodeId node, boolean forGood) {
    if (forGood && successor == null) {
      rows.gone(node, scope.uses().now());
    }
  }

  void heard(FunctionTable table, Runnable counted) {
    if (successor == null) {
      rows.heard(table, scope.uses().now());
      if (forgotten) {
        changeId();
      }
    }
    counted.run();
  }

  void neighbour(SiteRecord site, Runnable merged) {
    if (successor == null) {
      rows.setSite(site, scope.uses().now());
      rows.becomeFirstParent(scope.directory().hasYetToMeetSite(), scope.uses().now());
    }
    merged.run();
  }

  void siteTombstonesReceived() {
    publishIf(own.setHasSiteTombstones());
  }

  void alive(NodeId node) {
    rows.alive(node);
  }

  /** Has the node continue under a new id, because the peers have removed this one, or another node uses it. */
  void changeId() {
    if (successor == null) {
      successor = listeners.forgotten().apply(own.toRow());
    }
  }

  void check() {
    if (successor != null) {
      return;
    }
    long oldestMs =
        scope.uses().steadyMs() - scope.settings().functions().lease().toMillis();
    for (String function : own.running()) {
      if (scope.uses().joined(function).lastUsedMs() < oldestMs) {
        end(function);
      }
    }
    scope
        .uses()
        .releaseUnless(function -> own.runs(function) || listeners.holds().test(function));
    scope.directory().topology().check(rows.others(), scope.uses().now());
    rows.passed(scope.uses().now());
    rows.becomeFirstParent(scope.directory().hasYetToMeetSite(), scope.uses().now());
  }

  /** Returns the time before which a registration no longer holds a lease. */
  private long leaseStartMs() {
    return scope.uses().now() - scope.settings().functions().lease().toMillis();
  }

  /**
   * Starts ending a function. It keeps running until its pending changes are sent, so that peers
   * consider this node interested until then.
   */
  private void end(String function) {
    if (!endings.isUnderWay(function) && !scope.uses().joined(function).isPinned()) {
      scope.uses().joined(function).deactivate();
      HandedOver done = new HandedOver(function, endings.begin(function));
      runner.tellAfter(done, scope.settings().functions().handoverTimeout(), done);
      listeners.handOver().accept(function, () -> runner.tell(done));
    }
  }

  void handedOver(HandedOver ending) {
    runner.cancel(ending);
    String function = ending.function();
    if (endings.isUnderWay(function, ending.ending())) {
      own.expire(function);
      listeners.ended().accept(function);
      rows.ownChanged(scope.uses().now());
      endings.over(function);
    }
  }

  private void publishIf(boolean isChanged) {
    if (isChanged && successor == null) {
      rows.ownChanged(scope.uses().now());
    }
  }

  private final class Receiver implements FunctionDiscoveryStrategy.Receiver {
    @Override
    public void heard(FunctionTable table, Runnable counted) {
      runner.tell(new DiscoveryCommand.MergeTable(table, counted));
    }

    @Override
    public void neighbour(SiteRecord site, Runnable counted) {
      runner.tell(new DiscoveryCommand.MergeSite(site, counted));
    }

    @Override
    public void siteTombstonesReceived() {
      runner.tell(new DiscoveryCommand.SiteTombstonesReceived());
    }

    @Override
    public void alive(NodeId node) {
      runner.tell(new DiscoveryCommand.PeerAlive(node));
    }
  }
}
