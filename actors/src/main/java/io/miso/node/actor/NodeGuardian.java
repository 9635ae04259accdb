package io.miso.node.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import com.typesafe.config.Config;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.membership.NodesCore;
import io.miso.node.recovery.EarlierLives;
import io.miso.node.recovery.RecoveryCore;
import io.miso.node.runtime.Mailbox;
import io.miso.node.storage.Committing;
import io.miso.node.trigger.HttpWebhooks;
import io.miso.node.trigger.Triggers;
import io.miso.node.trigger.Webhooks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guardian of a node. It starts the node's actors, and replaces those that depend on its id if it takes a new one (docs/adr/0015-recovery.md). The failure of
 * any of them stops the node.
 */
public final class NodeGuardian extends AbstractBehavior<NodeGuardian.Command> {

  /** The guardian's messages. */
  sealed interface Command permits Leave, Stop, Forgotten, Quiet, Settled, ActorTree.Describe {}

  /** The node is shutting down, and must not connect under another id. */
  record Leave() implements Command {}

  /** Stops all actors of the node. */
  record Stop() implements Command {}

  private record Forgotten(FunctionRow ran, CompletableFuture<Mailbox<DiscoveryCommand>> successor)
      implements Command {}

  /** Sent once a previous identity is no longer in use. */
  private record Quiet(Life life) implements Command {}

  /** Sent once a new identity has had time to meet its peers. */
  private record Settled(Runnable releaseTombstones) implements Command {}

  /** Longer than any caller keeps a {@link Life} between looking it up and sending it a message. */
  private static final Duration QUIET_AFTER = Duration.ofSeconds(10);

  /** Uses the logger of the node, which operators know. */
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  private final TimerScheduler<Command> timers;

  private final @Nullable EventLoops loops;
  private final Lives lives;

  private int begun;
  private boolean isLeaving;

  /** Returns the guardian of a simulated node, whose dispatcher has one thread and also runs the engine. */
  public static Behavior<Command> create(NodeAssembly node, CompletableFuture<Lives> started) {
    return create(node, started, null, new HttpWebhooks(node.settings().triggers(), node.clock()));
  }

  /** Returns the guardian of a node whose engine runs on event loops, or of a simulated one if they are null. */
  public static Behavior<Command> create(
      NodeAssembly node,
      CompletableFuture<Lives> started,
      @Nullable EventLoops loops,
      Webhooks webhooks) {
    return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
      NodeGuardian guardian = new NodeGuardian(context, timers, node, loops, webhooks);
      started.complete(guardian.lives);
      return guardian;
    }));
  }

  private NodeGuardian(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeAssembly node,
      @Nullable EventLoops loops,
      Webhooks webhooks) {
    super(context);
    this.timers = timers;
    this.loops = loops;
    node.storage()
        .ifPresent(disk -> context.watch(context.spawn(
            CoreActor.create(Committing.of(
                disk, node.settings().storage().interval(), node.clock().machine())),
            "storage",
            storageDispatcher(context.getSystem().settings().config()))));
    ActorRef<Command> self = context.getSelf();
    Triggers triggers = LifeTriggers.create(node, this::life, webhooks);
    EngineActors host = nextHost(node);
    this.lives = new Lives(
        self::tell,
        Life.begin(
            node,
            node.engineScope(node.current(), EngineScope.Observer.NOBODY),
            host,
            ran -> forgotten(self, ran)),
        triggers);
    host.startWorker("triggers", triggers::runBy);
    node.storage()
        .ifPresent(disk ->
            new EarlierLives(disk, lives.objects(), () -> lives.node().replication()).merge());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Leave.class, message -> onLeave())
        .onMessage(Stop.class, message -> Behaviors.stopped())
        .onMessage(Forgotten.class, this::onForgotten)
        .onMessage(Quiet.class, this::onQuiet)
        .onMessage(Settled.class, this::onSettled)
        .onMessage(ActorTree.Describe.class, this::onDescribe)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Life life() {
    return lives.current();
  }

  private Behavior<Command> onLeave() {
    isLeaving = true;
    return this;
  }

  /** Switches to a new identity. The engine keeps running, so the data stays available. */
  private Behavior<Command> onForgotten(Forgotten message) {
    if (isLeaving) {
      return this;
    }
    Life old = lives.current();
    old.nodes().tell(NodesCore::giveUpId);
    NodeAssembly node = old.node().underNewId(message.ran());
    timers.startSingleTimer(
        new Settled(node.replication().holdTombstones(null)), RecoveryCore.TOMBSTONE_HOLD);
    node.current().switchTo(node.replication());
    node.primaries().passTriggerFramesTo(lives.triggers());
    ActorRef<Command> self = getContext().getSelf();
    Life next =
        Life.around(old.objects(), old.router(), node, nextHost(node), ran -> forgotten(self, ran));
    // The previous identity may have been told of a function after it had written its last record.
    node.crdts().functions().forEach(node.replication()::held);
    lives.next(next);
    message.successor().complete(next.functions());
    LOG.warn(
        old.node().directory().view().isGone(old.node().id())
            ? "this node ({}) was removed from the cluster: it was offline for longer than miso.peers.forget-after, or another node took its address. It continues as {}, and reviews its data with its peers."
            : "another copy of this node's data directory has used its id ({}). This node continues as {}, and reviews its data with its peers.",
        old.node().id(),
        node.id());
    timers.startSingleTimer(old.node().id(), new Quiet(old), QUIET_AFTER);
    return this;
  }

  private Behavior<Command> onSettled(Settled message) {
    message.releaseTombstones().run();
    return this;
  }

  private Behavior<Command> onQuiet(Quiet message) {
    message.life().end(getContext());
    return this;
  }

  private Behavior<Command> onDescribe(ActorTree.Describe message) {
    message.answer(getContext(), this, "");
    return this;
  }

  private Behavior<Command> onPostStop() {
    lives.end();
    return this;
  }

  private EngineActors nextHost(NodeAssembly node) {
    return new EngineActors(
        getContext(),
        node.settings().engine().eventLoops(),
        loops,
        begun++ == 0 ? "" : "-" + begun);
  }

  /** Called from the thread of function discovery. */
  private static CompletionStage<Mailbox<DiscoveryCommand>> forgotten(
      ActorRef<Command> self, FunctionRow ran) {
    CompletableFuture<Mailbox<DiscoveryCommand>> successor = new CompletableFuture<>();
    self.tell(new Forgotten(ran, successor));
    return successor;
  }

  /** Commits have a thread of their own, because a pool would run each on another one, with cold caches. A simulation's executor takes precedence. */
  private static DispatcherSelector storageDispatcher(Config config) {
    return config
            .getString("akka.actor.default-blocking-io-dispatcher.executor")
            .equals("thread-pool-executor")
        ? DispatcherSelector.fromConfig("akka.io.pinned-dispatcher")
        : DispatcherSelector.blocking();
  }
}
