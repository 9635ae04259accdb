package io.miso.node.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.engine.EngineScope;
import io.miso.node.function.FunctionsCore;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.rejoin.ReturnCore;
import io.miso.node.operation.CrdtKey;
import io.miso.node.runtime.Mailbox;
import io.miso.node.storage.Committing;
import io.miso.node.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guardian of a node. It starts the node's actors, and restarts them under a new id if the node
 * is removed from the cluster (docs/adr/0015-forgotten-nodes.md). The failure of any of them stops
 * the node.
 */
public final class NodeGuardian extends AbstractBehavior<NodeGuardian.Command> {

  /** The guardian's messages. */
  sealed interface Command {}

  /** See {@link Lives#leave}. */
  record Leave(CompletableFuture<Void> exported) implements Command {}

  /** Stops all actors of the node. */
  record Stop() implements Command {}

  private record Forgotten(
      FunctionRow ran, CompletableFuture<Mailbox<Consumer<FunctionsCore>>> successor)
      implements Command {}

  /** Sent once a previous identity is no longer in use. */
  private record Quiet(Life life) implements Command {}

  private record Returned(ActorRef<Consumer<ReturnCore>> actor, NodeId heldAs) implements Command {}

  /** Longer than any caller keeps a {@link Life} between looking it up and sending it a message. */
  private static final Duration QUIET_AFTER = Duration.ofSeconds(10);

  /** Uses the logger of the node, which operators know. */
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  private final TimerScheduler<Command> timers;
  private final Optional<Storage> storage;
  private final @Nullable EventLoops loops;
  private final Lives lives;
  private final List<Life> ending = new ArrayList<>();
  private final Set<ActorRef<Consumer<ReturnCore>>> returning = new HashSet<>();
  private int begun;
  private @Nullable CompletableFuture<Void> leaving;

  /** Returns the guardian of a simulated node, whose dispatcher has one thread and also runs the engine. */
  public static Behavior<Command> create(NodeAssembly node, CompletableFuture<Lives> started) {
    return create(node, started, null);
  }

  /** Returns the guardian of a node whose engine runs on event loops. */
  public static Behavior<Command> create(
      NodeAssembly node, CompletableFuture<Lives> started, @Nullable EventLoops loops) {
    return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
      NodeGuardian guardian = new NodeGuardian(context, timers, node, loops);
      started.complete(guardian.lives);
      return guardian;
    }));
  }

  private NodeGuardian(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeAssembly node,
      @Nullable EventLoops loops) {
    super(context);
    this.timers = timers;
    this.loops = loops;
    this.storage = node.storage();
    storage.ifPresent(disk -> context.watch(context.spawn(
        CoreActor.create(Committing.of(
            disk, node.settings().storage().interval(), node.clock().machine())),
        "storage",
        DispatcherSelector.blocking())));
    this.lives = new Lives(context.getSelf()::tell, begin(node));
    storage.stream()
        .flatMap(disk -> disk.takeLeft().stream())
        .forEach(left -> giveBack(left.node(), left.isOutdated(), left.states(), node));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Leave.class, this::onLeave)
        .onMessage(Stop.class, message -> Behaviors.stopped())
        .onMessage(Forgotten.class, this::onForgotten)
        .onMessage(Quiet.class, this::onQuiet)
        .onMessage(Returned.class, this::onReturned)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onLeave(Leave message) {
    leaving = message.exported();
    List.copyOf(ending).forEach(this::giveBack);
    returning.forEach(actor -> actor.tell(ReturnCore::leave));
    checkLeft();
    return this;
  }

  /**
   * Switches to a new identity. New operations go to it immediately. Operations in flight to the
   * old one still complete, and their writes are recovered.
   */
  private Behavior<Command> onForgotten(Forgotten message) {
    if (leaving != null) {
      return this;
    }
    Life old = lives.current();
    NodeAssembly node = old.node().startedOver(message.ran());
    old.nodes().tell(nodes -> nodes.leave(() -> {}));
    Life next = begin(node);
    lives.next(next);
    message.successor().complete(next.functions());
    LOG.warn(
        old.node().isOutdated()
            ? "this node ({}) has the data of an old backup, and its peers have deleted data since. It continues as {}, with the data of its peers."
                + " Of its {} CRDTs, those with content that no peer has are exported to {}."
            : "this node ({}) was removed from the cluster: it was offline for longer than miso.peers.forget-after, or another node took its address."
                + " It continues as {}. Of its {} CRDTs, those that a peer also has are merged. The others may have been deleted"
                + " in the meantime, so they are exported to {} instead.",
        old.node().id(),
        node.id(),
        old.node().crdts().functions().stream()
            .mapToInt(old.node().crdts()::count)
            .sum(),
        node.settings().exportDirectory());
    ending.add(old);
    timers.startSingleTimer(old.node().id(), new Quiet(old), QUIET_AFTER);
    return this;
  }

  private Behavior<Command> onQuiet(Quiet message) {
    giveBack(message.life());
    return this;
  }

  private Behavior<Command> onReturned(Returned message) {
    returning.remove(message.actor());
    storage.ifPresent(disk -> disk.over(message.heldAs()));
    checkLeft();
    return this;
  }

  private Behavior<Command> onPostStop() {
    lives.end();
    return this;
  }

  private Life begin(NodeAssembly node) {
    String suffix = begun++ == 0 ? "" : "-" + begun;
    ActorRef<Command> self = getContext().getSelf();
    return Life.begin(
        node,
        node.engineScope(node.replication(), EngineScope.Observer.NOBODY),
        new EngineActors(getContext(), node.settings().engine().eventLoops(), loops, suffix),
        ran -> forgotten(self, ran));
  }

  /** Called from the thread of function discovery. */
  private static CompletionStage<Mailbox<Consumer<FunctionsCore>>> forgotten(
      ActorRef<Command> self, FunctionRow ran) {
    CompletableFuture<Mailbox<Consumer<FunctionsCore>>> successor = new CompletableFuture<>();
    self.tell(new Forgotten(ran, successor));
    return successor;
  }

  /** Recovers an old identity's data. Its last published states include all acknowledged writes. */
  private void giveBack(Life old) {
    if (!ending.remove(old)) {
      return;
    }
    old.end(getContext());
    giveBack(old.node().id(), old.node().isOutdated(), old.held(), old.node());
  }

  private void giveBack(
      NodeId heldAs,
      boolean isOutdated,
      Iterable<Map.Entry<CrdtKey, Crdt<?>>> held,
      NodeAssembly node) {
    ActorRef<Consumer<ReturnCore>> actor = getContext()
        .spawn(
            Behaviors.supervise(CoreActor.create(ReturnCore.of(
                    heldAs,
                    isOutdated,
                    held,
                    node.settings().exportDirectory(),
                    node.clock(),
                    lives)))
                .onFailure(SupervisorStrategy.restartWithBackoff(
                    ReturnCore.LOOK_INTERVAL, ReturnCore.EXPORT_AGAIN, 0.2)),
            "return-" + heldAs,
            DispatcherSelector.blocking());
    getContext().watchWith(actor, new Returned(actor, heldAs));
    returning.add(actor);
  }

  private void checkLeft() {
    if (leaving != null && returning.isEmpty()) {
      leaving.complete(null);
    }
  }
}
