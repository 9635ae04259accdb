package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.node.function.OwnRow.Registration;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.LimitException;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Function discovery: writes this node's row, merges the rows of other nodes, whoever passes them on, and publishes all as a
 * {@link FunctionView}.
 */
public final class FunctionsCore implements Core<Consumer<FunctionsCore>> {
  /**
   * Who is told of changes; called while they are handled.
   *
   * @param handOver the last lease of a function on this node ended: what is pending of it is to go out; the action, which must only
   *     send a message, is to be run then
   * @param ended the function does not run here any more
   * @param holds asked whether there is a copy of a function on this node
   * @param gone a node of which nothing is heard never comes back
   * @param forgotten the others take this node for gone, which is told once, with what it runs; answers who takes in what functions here
   *     tell from then on
   */
  public record Listeners(
      BiConsumer<String, Runnable> handOver,
      Consumer<String> ended,
      Predicate<String> holds,
      Consumer<NodeId> gone,
      Function<FunctionRow, CompletionStage<Mailbox<Consumer<FunctionsCore>>>> forgotten) {}

  /** That what is pending of a function has gone out takes too long. */
  private record HandoverTimeout(String function, long ending) {}

  private final FunctionScope scope;
  private final Listeners listeners;
  private final Runner<Consumer<FunctionsCore>> runner;
  private final OwnRow own;
  private final FunctionRows rows;
  private final Endings endings = new Endings();
  private boolean forgotten;

  /** Who goes on under another id where the others forgot this node. Then only what is ending here comes to its end, so that everybody is answered. */
  private @Nullable CompletionStage<Mailbox<Consumer<FunctionsCore>>> successor;

  private FunctionsCore(
      FunctionScope scope, Listeners listeners, Runner<Consumer<FunctionsCore>> runner) {
    this.scope = scope;
    this.listeners = listeners;
    this.runner = runner;
    this.own = new OwnRow(
        scope.self(),
        scope.incarnation(),
        scope.settings().limits().instancesPerFunction(),
        scope.before());
    this.rows = new FunctionRows(
        scope.directory().view(),
        scope.directory().absences(),
        scope.self(),
        scope.settings(),
        own,
        new FunctionRows.Effects(
            scope.directory()::publish,
            scope.strategy()::publish,
            scope.strategy()::publish,
            listeners.gone(),
            () -> forgotten = true),
        scope.uses().now());
    runner.tellEvery("check", scope.settings().functions().checkInterval(), FunctionsCore::check);
    scope.uses().onActivated(function -> runner.tell(functions -> functions.used(function)));
    scope.strategy().deliverTo(new Receiver());
  }

  public static Function<Runner<Consumer<FunctionsCore>>, Core<Consumer<FunctionsCore>>> of(
      FunctionScope scope, Listeners listeners) {
    return runner -> new FunctionsCore(scope, listeners, runner);
  }

  @Override
  public void handle(Consumer<FunctionsCore> message) {
    message.accept(this);
  }

  /** A function was called here for the first time since its lease ended. */
  private void used(String function) {
    if (successor == null) {
      endings.over(function);
      publishIf(own.used(function));
    }
  }

  /** State of a function came into being here. */
  public void held(String function) {
    publishIf(own.held(function));
  }

  /** The last copy of a function was dropped. One that came into being meanwhile is told of before or after this: who is asked decides. */
  public void released(String function) {
    publishIf(!listeners.holds().test(function) && own.released(function));
  }

  /** Answers true where the instance was new; fails with {@link LimitException} at a limit. */
  public void register(
      String function,
      String pod,
      String nodeName,
      String nodeIp,
      CompletableFuture<Boolean> reply) {
    if (isHandedOn(next -> next.register(function, pod, nodeName, nodeIp, reply))) {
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

  /** Answers true where the instance was known; where it was the last one, once what is pending of the function has gone out. */
  public void unregister(String function, String pod, CompletableFuture<Boolean> reply) {
    if (isHandedOn(next -> next.unregister(function, pod, reply))) {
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
  private boolean isHandedOn(Consumer<FunctionsCore> message) {
    if (successor != null) {
      successor.thenAccept(next -> next.tell(message));
    }
    return successor != null;
  }

  /** An instance is no more; its function runs here until its lease ends. */
  public void instanceGone(String function, String pod) {
    publishIf(own.unregister(function, pod));
  }

  /**
   * A peer is forgotten here. One that is only left out of count may live on for others: its row stays.
   *
   * @param forGood whether the node never comes back under this id, so that all are to know
   */
  public void forget(NodeId node, boolean forGood) {
    if (forGood && successor == null) {
      rows.gone(node, scope.uses().now());
    }
  }

  private void heard(FunctionTable table, Runnable counted) {
    if (successor == null) {
      rows.heard(table, scope.uses().now());
      if (forgotten) {
        successor = listeners.forgotten().apply(own.toRow());
      }
    }
    counted.run();
  }

  private void check() {
    if (successor != null) {
      return;
    }
    long oldestMs = leaseStartMs();
    for (String function : own.running()) {
      if (scope.uses().joined(function).lastUsedMs() < oldestMs) {
        end(function);
      }
    }
    scope
        .uses()
        .releaseUnless(function -> own.runs(function) || listeners.holds().test(function));
    rows.passed(scope.uses().now());
  }

  /** Returns the time before which a call or registration no longer holds a lease. */
  private long leaseStartMs() {
    return scope.uses().now() - scope.settings().functions().lease().toMillis();
  }

  /** The function runs on until what is pending of it has gone out, so that peers take this node for interested as long. */
  private void end(String function) {
    if (!endings.isUnderWay(function) && !scope.uses().joined(function).isPinned()) {
      scope.uses().joined(function).deactivate();
      HandoverTimeout ending = new HandoverTimeout(function, endings.begin(function));
      Consumer<FunctionsCore> over = functions -> functions.handedOver(ending);
      runner.tellAfter(ending, scope.settings().functions().handoverTimeout(), over);
      listeners.handOver().accept(function, () -> runner.tell(over));
    }
  }

  private void handedOver(HandoverTimeout ending) {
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
      runner.tell(functions -> functions.heard(table, counted));
    }

    @Override
    public void alive(NodeId node) {
      runner.tell(functions -> functions.rows.alive(node));
    }
  }
}
