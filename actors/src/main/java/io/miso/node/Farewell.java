package io.miso.node;

import akka.Done;
import io.miso.crdt.CrdtType;
import io.miso.node.actor.Life;
import io.miso.node.actor.Lives;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.peer.Handoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** The steps in which a leaving node hands its primaries, changes and rights to its peers. */
final class Farewell {
  /** Uses the logger of the node, which operators know. */
  private static final Logger log = LoggerFactory.getLogger("io.miso.node.MisoNode");

  /** A peer needs two commits to accept rights. */
  private static final Duration RIGHTS_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration PRIMARIES_TIMEOUT = Duration.ofSeconds(8);

  /** The default timeout of a request, and the time to pass its receipt to the peers. The whole stop must fit into a minute. */
  private static final Duration TRIGGERS_TIMEOUT = Duration.ofSeconds(35);

  /** A write that waits for a silent primary must not use up the time for all other changes. */
  private static final Duration CALLS_TIMEOUT = Duration.ofMillis(500);

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POSITIONS_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

  /** Shorter than the time that Docker allows, so that the log explains a kill during the handoff. */
  private static final Duration SLOW_HANDOFF = Duration.ofSeconds(5);

  private final Lives lives;
  private final LocalOperations operations;

  Farewell(Lives lives, LocalOperations operations) {
    this.lives = lives;
    this.operations = operations;
  }

  /** Moves the node's roles and the bulk of its data to peers, while it still serves. The stage never fails. */
  CompletionStage<Done> begin() {
    CompletableFuture<Void> notice =
        lives.clock().after(SLOW_HANDOFF.toMillis(), () -> onHandoff(this::reportSlow));
    AtomicBoolean lacksPeer = new AtomicBoolean();
    CompletionStage<Done> copied = handOff(unconfirmed -> lacksPeer.set(!unconfirmed.isEmpty()))
        .thenCompose(done -> lacksPeer.get() && !hasStorage()
            ? copiedToSeeds()
            : CompletableFuture.completedStage(done))
        .whenComplete((done, failure) -> notice.cancel(false));
    // A primary moves only to a peer that has its data, and a node without storage never returns to
    // try again.
    return hasStorage()
        ? copied.thenCombine(rolesMoved(), (one, other) -> other)
        : copied.thenCompose(done -> rolesMoved());
  }

  /** A seed that has just restarted without storage knows no peer, and waits for this node's next dial. */
  private CompletionStage<Done> copiedToSeeds() {
    CompletableFuture<Void> dialled = new CompletableFuture<>();
    lives.current().nodes().tell(nodes -> nodes.dialSeeds(() -> dialled.complete(null)));
    return within(
            "dialling seeds",
            lives.settings().peers().handshakeTimeout(),
            CompletableFuture.anyOf(dialled, lives.over().toCompletableFuture()))
        .thenCompose(done -> handOff(unconfirmed -> {}));
  }

  /** Refuses further operations, passes the last changes to the peers, and notifies them. The stage never fails. */
  CompletionStage<Done> finish() {
    operations.leave();
    return within("replicating pending changes", DRAIN_TIMEOUT, drained())
        .thenCompose(done -> hasStorage() ? positionsUpdated() : handOffRest())
        .thenCompose(done -> within("notifying peers", LEAVE_TIMEOUT, said()));
  }

  /** The data directory may become a backup, or return after the node's removal. A slow peer is no reason for a warning. */
  private CompletionStage<Done> positionsUpdated() {
    return operations.updatePositions(POSITIONS_TIMEOUT).thenApply(isInTime -> Done.getInstance());
  }

  /** The receiver may have changed since the rights of bounded counters were first offered. */
  private CompletionStage<Done> handOffRest() {
    return handOff(this::reportLoss)
        .thenCompose(
            done -> within("handing over rights", DRAIN_TIMEOUT, drained(lives.current())));
  }

  private boolean hasStorage() {
    return lives.node().storage().isPresent();
  }

  private CompletionStage<Done> handOff(Consumer<List<String>> ended) {
    CompletableFuture<List<String>> round = new CompletableFuture<>();
    onHandoff(handoff -> handoff.run(round::complete));
    return within(
        "handing data to peers",
        Handoff.TIMEOUT.plus(SLOW_HANDOFF),
        CompletableFuture.anyOf(round.thenAccept(ended), lives.over().toCompletableFuture()));
  }

  private void onHandoff(Consumer<Handoff> action) {
    Life life = lives.current();
    life.peers().tell(peers -> action.accept(peers.handoff(life.functions())));
  }

  private void reportSlow(Handoff handoff) {
    if (!hasStorage() && !handoff.unconfirmed().isEmpty()) {
      log.warn(
          "still handing the data of {} to a peer; it is only in memory, so killing this process now can lose it",
          handoff.unconfirmed());
    }
  }

  private void reportLoss(List<String> unconfirmed) {
    for (String function : unconfirmed) {
      int objects = lives.table().countObjects(function);
      if (objects > 0) {
        log.warn(
            "could not hand function '{}' (objects: {}) to a running peer, so the data that no other node has is lost. Start another node first, or set MISO_DATA_DIR.",
            function,
            objects);
      }
    }
  }

  /**
   * Sends the pending changes. Bounded counters go first, because a peer must have them to take
   * their rights, and may be too far behind to receive everything else in time.
   */
  CompletionStage<Void> drained() {
    Life life = lives.current();
    CompletableFuture<?> calls = operations.batches().settled().toCompletableFuture();
    CompletableFuture<Boolean> inTime = calls.thenApply(settled -> true);
    CompletableFuture<Void> timer =
        lives.clock().after(CALLS_TIMEOUT.toMillis(), () -> inTime.complete(false));
    return inTime
        .whenComplete((areSettled, failure) -> timer.cancel(false))
        .thenCompose(areSettled -> areSettled
            ? drained(life)
            : drained(life).thenCompose(sent -> calls).thenCompose(settled -> drained(life)));
  }

  private static CompletionStage<Void> drained(Life life) {
    return drained(life, key -> key.type() == CrdtType.BOUNDED_COUNTER)
        .thenCompose(told -> life.objects()
            .handOverRights()
            .completeOnTimeout(null, RIGHTS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
        .thenCompose(taken -> drained(life, key -> true));
  }

  private static CompletionStage<Void> drained(Life life, Predicate<CrdtKey> covers) {
    return CompletableFuture.allOf(life.objects().table().functions().stream()
            .map(life.objects()::flush)
            .toArray(CompletableFuture[]::new))
        .thenCompose(flushed -> {
          CompletableFuture<Void> drained = new CompletableFuture<>();
          life.peers().tell(peers -> peers.drain(covers, () -> drained.complete(null)));
          return drained;
        });
  }

  /** Moves this node's primaries and the delivery of its triggers to peers. The stage never fails. */
  CompletionStage<Done> rolesMoved() {
    CompletionStage<Void> triggers = lives.triggers().leave();
    return lives.triggers().status().isEmpty()
        ? primariesMoved()
        : within("finishing the requests of triggers", TRIGGERS_TIMEOUT, triggers)
            .thenCombine(primariesMoved(), (one, other) -> other);
  }

  /** Returns true if any function has a primary, here or on a peer. */
  boolean knowsPrimaries() {
    return !lives.over().toCompletableFuture().isDone()
        && !lives.node().primaries().status().isEmpty();
  }

  private CompletionStage<Done> primariesMoved() {
    if (!knowsPrimaries()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    CompletableFuture<Void> moved = new CompletableFuture<>();
    lives
        .peers()
        .tell(peers -> peers.primary().leave(PRIMARIES_TIMEOUT, () -> moved.complete(null)));
    return within("moving primaries", PRIMARIES_TIMEOUT.plusSeconds(1), moved);
  }

  /** Notifies the peers that this node is leaving. */
  CompletionStage<Done> said() {
    lives.leave();
    CompletableFuture<Done> said = new CompletableFuture<>();
    lives.current().nodes().tell(nodes -> nodes.leave(() -> said.complete(Done.getInstance())));
    return said;
  }

  /** Returns a stage that completes after a delay. */
  static CompletionStage<Done> after(Duration time) {
    return new CompletableFuture<Done>()
        .completeOnTimeout(Done.getInstance(), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns a stage that completes when the given one succeeds, fails or times out. */
  CompletionStage<Done> within(String what, Duration timeout, CompletionStage<?> stage) {
    return within(lives.clock(), what, timeout, stage);
  }

  static CompletionStage<Done> within(
      NodeClock clock, String what, Duration timeout, CompletionStage<?> stage) {
    // Asked on the node's thread, because a daemon mutes its scratch nodes by thread, and the
    // timer's thread is shared.
    Logger logger = log.isWarnEnabled() ? log : NOPLogger.NOP_LOGGER;
    CompletableFuture<Done> step =
        stage.thenApply(done -> Done.getInstance()).toCompletableFuture();
    CompletableFuture<Void> timer =
        clock.after(timeout.toMillis(), () -> step.completeExceptionally(new TimeoutException()));
    var unused = step.whenComplete((done, failure) -> timer.cancel(false));
    return step.exceptionally(failure -> {
      if (failure instanceof TimeoutException) {
        logger.warn(
            "shutdown step '{}' timed out after {} ms; continuing", what, timeout.toMillis());
      } else {
        logger.warn("shutdown step '{}' failed", what, failure);
      }
      return Done.getInstance();
    });
  }
}
