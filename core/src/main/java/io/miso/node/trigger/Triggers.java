package io.miso.node.trigger;

import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.grpc.replication.v1.TriggerFrame;
import io.miso.grpc.replication.v1.TriggerReport;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.TriggerSpecs;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The triggers of a node, and the core of their actor, which may read the disk. It outlives the node's id, and does nothing until it learns of a trigger. Its other public methods are thread-safe. */
public final class Triggers implements Core<Runnable>, Primaries.TriggerFrames {
  static final long TICK_MS = 250;

  /** A starting node waits this long for known peers that discovery has not found, because one of them may be delivering. On a busy machine, discovery ends before the streams are open. */
  private static final long ABSENT_PEERS_MS = 30_000;

  private static final int MAX_QUEUED_FRAMES = 1_000;

  private enum Phase {
    DISCOVERING,
    CONFIRMING,
    SERVING,
    LEAVING,
    LEFT
  }

  private final TriggerScope scope;
  private final SitePeers peers;
  private final Definitions definitions;
  private final long startedMs;
  private final AtomicInteger queuedFrames = new AtomicInteger();
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private final Collection<CompletableFuture<TriggerResponse>> replies =
      new ConcurrentLinkedQueue<>();
  private volatile List<TriggerStatus> status = List.of();
  private volatile boolean isStopped;
  private Phase phase = Phase.DISCOVERING;
  private boolean isTicking;
  private boolean finishesBaseline;

  /** Starts to follow the engine's changes. Call this before the engine starts, which may find expired data. */
  public Triggers(TriggerScope scope, NodeId self, Set<String> heldFunctions) {
    this.scope = scope;
    this.peers = new SitePeers(scope);
    this.definitions = new Definitions(scope, peers);
    this.startedMs = scope.nowMs();
    definitions.load(self, heldFunctions);
  }

  /** Returns the core for an actor. */
  public Core<Runnable> runBy(Runner<Runnable> runner) {
    scope.started(runner);
    keepTicking();
    return this;
  }

  @Override
  public void handle(Runnable task) {
    try {
      task.run();
    } catch (NodeLeftException closed) {
      // Storage is closed, and the node is stopping.
      definitions.triggers().forEach(Trigger::close);
    }
    keepTicking();
  }

  @Override
  public void stopped() {
    isStopped = true;
    scope.webhooks.close();
    replies.forEach(reply -> reply.completeExceptionally(new NodeLeftException()));
    left.complete(null);
  }

  /** Returns the triggers by name, as of a moment ago. */
  public List<TriggerStatus> status() {
    return status;
  }

  /** See {@link io.miso.node.operation.NodeOperations#trigger}. */
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  public CompletionStage<TriggerResponse> serve(TriggerRequest request) {
    CompletableFuture<TriggerResponse> reply = new CompletableFuture<>();
    // A response is always given in the actor, and the status then has to show its change.
    CompletionStage<TriggerResponse> result = reply
        .thenApply(response -> {
          publishStatus();
          return response;
        })
        .whenComplete((response, failure) -> replies.remove(reply));
    replies.add(reply);
    if (isStopped) {
      reply.completeExceptionally(new NodeLeftException());
    }
    scope.execute(() -> {
      peers.refresh(definitions.all());
      new OperatorRequest(scope, definitions, peers, request, reply).start();
    });
    return result;
  }

  /** Stops delivering. The stage completes once a peer can continue without repeating an event or delivering older data. */
  public CompletionStage<Void> leave() {
    scope.execute(() -> {
      for (Trigger trigger : definitions.triggers()) {
        // Until this node serves, a peer's definition may replace a configured one.
        if (trigger.baselineNumber().isPresent()
            && (phase == Phase.SERVING || !trigger.definition().getIsConfigured())) {
          finishesBaseline = true;
          trigger.startBaseline();
        }
      }
      phase = Phase.LEAVING;
      decide();
    });
    return left.minimalCompletionStage();
  }

  @Override
  public void received(PeerLink link, TriggerFrame frame, Runnable handled) {
    // A scan can keep the actor busy, which must delay the stream only if frames pile up.
    boolean waits = queuedFrames.incrementAndGet() > MAX_QUEUED_FRAMES;
    scope.execute(() -> {
      queuedFrames.decrementAndGet();
      receive(link, frame);
      if (waits) {
        handled.run();
      }
    });
    if (!waits) {
      handled.run();
    }
  }

  private void receive(PeerLink link, TriggerFrame frame) {
    peers.refresh(definitions.all());
    switch (frame.getKindCase()) {
      case DEFINITION -> merge(link, frame.getDefinition());
      case BINARY_DEFINITION -> merge(link, frame.getBinaryDefinition());
      case REPORT -> reported(link, frame.getReport());
      case CONFIRM ->
        scope.durability.whenSafe(isSaved -> scope.execute(
            () -> link.send(TriggerFrame.newBuilder().setConfirmed(frame.getConfirm()))));
      case CONFIRMED -> peers.confirmed(link, frame.getConfirmed());
      case KIND_NOT_SET -> {}
    }
  }

  private void merge(PeerLink link, TriggerDefinition definition) {
    try {
      TriggerSpecs.checkName(definition.getName());
      if (FormerDefinitions.withFormer(definition)
          .map(TriggerDefinition::getSpec)
          .anyMatch(spec -> !TriggerSpecs.checked(spec).equals(spec))) {
        throw new IllegalArgumentException("a number is missing");
      }
      if (definition.getFormerCount() > FormerDefinitions.MAX_FORMER) {
        throw new IllegalArgumentException("it has too many former definitions");
      }
      if (definition.hasSpec()
          && definitions.trigger(definition.getName()).isEmpty()
          && definitions.named().size() >= Definitions.MAX_MERGED) {
        throw new IllegalArgumentException("there are too many");
      }
    } catch (IllegalArgumentException e) {
      link.fail("sent a trigger that this node cannot accept: " + e.getMessage());
      return;
    }
    definitions.merge(definition);
    publishStatus();
  }

  /** A peer sends a definition before its reports, so a report without a trigger is about one that has been superseded. */
  private void reported(PeerLink link, TriggerReport report) {
    for (Trigger trigger : definitions.triggers()) {
      if (trigger.definition().getGeneration() == report.getGeneration()) {
        trigger.election.member(link).received(report, scope.table.numbers());
        trigger.decide(peers.reachable(), phase == Phase.SERVING);
      }
    }
  }

  /** Removals need no tick: a peer that has missed one announces its trigger, and gets the removal in return. */
  private void keepTicking() {
    if (!isTicking
        && (phase == Phase.SERVING ? !definitions.isIdle() : !definitions.all().isEmpty())) {
      isTicking = true;
      scope.later(this, TICK_MS, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    definitions.triggers().forEach(Trigger::tick);
    if (phase == Phase.SERVING) {
      definitions.removeExpired();
    }
    definitions.tick();
    decide();
  }

  private void decide() {
    boolean knowsPeers = phase == Phase.DISCOVERING
        && scope.host.hasDiscoveredPeers()
        && (peers.areAllConnected() || scope.nowMs() - startedMs >= ABSENT_PEERS_MS);
    peers.refresh(definitions.all());
    if (knowsPeers) {
      phase = Phase.CONFIRMING;
      if (!peers.areAllConnected()) {
        // An absent peer may have delivered since this node's stop.
        definitions.triggers().forEach(trigger -> trigger.salt.renew());
      }
      peers.confirm(this::startServing);
    }
    definitions
        .triggers()
        .forEach(trigger -> trigger.decide(peers.reachable(), phase == Phase.SERVING));
    publishStatus();
    if (phase == Phase.LEAVING && definitions.triggers().stream().noneMatch(Trigger::isBusy)) {
      phase = Phase.LEFT;
      definitions.storeForNextStart();
      if (finishesBaseline) {
        // A peer that misses the end of the baseline would wait for this node.
        peers.confirm(() -> left.complete(null));
      } else {
        left.complete(null);
      }
    }
  }

  private void startServing() {
    if (phase == Phase.CONFIRMING) {
      phase = Phase.SERVING;
      definitions.applyConfiguration();
      decide();
    }
  }

  private void publishStatus() {
    status = definitions.named().stream().map(Trigger::status).toList();
  }
}
