package io.miso.node;

import akka.Done;
import io.miso.crdt.CrdtType;
import io.miso.node.actor.Life;
import io.miso.node.actor.Lives;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What peers get from a node that leaves. */
final class Farewell {
  /** Operators know nodes. */
  private static final Logger log = LoggerFactory.getLogger("io.miso.node.MisoNode");

  /** A peer that takes rights does so in two commits; one of an earlier release never does. */
  private static final Duration RIGHTS_TIMEOUT = Duration.ofSeconds(1);

  private final Lives lives;
  private final LocalOperations operations;

  Farewell(Lives lives, LocalOperations operations) {
    this.lives = lives;
    this.operations = operations;
  }

  /** Whoever takes the rights in bounded counters has to know of them, so these go first: a peer may be too far behind to get all the rest in time. */
  CompletionStage<Void> drained() {
    Life life = lives.current();
    return operations
        .batches()
        .settled()
        .thenCompose(settled -> drained(life, key -> key.type() == CrdtType.BOUNDED_COUNTER))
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

  /** Peers are told that this node goes. */
  CompletionStage<Done> said() {
    CompletableFuture<Done> said = new CompletableFuture<>();
    lives.current().nodes().tell(nodes -> nodes.leave(() -> said.complete(Done.getInstance())));
    return said;
  }

  /** Done after a time. */
  static CompletionStage<Done> after(Duration time) {
    return new CompletableFuture<Done>()
        .completeOnTimeout(Done.getInstance(), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Completes with the stage, whatever becomes of it, or when the time is over. */
  static CompletionStage<Done> within(String what, Duration timeout, CompletionStage<?> stage) {
    return stage
        .thenApply(done -> Done.getInstance())
        .toCompletableFuture()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          if (failure instanceof TimeoutException) {
            log.warn(
                "shutdown step '{}' timed out after {} ms; continuing", what, timeout.toMillis());
          } else {
            log.warn("shutdown step '{}' failed", what, failure);
          }
          return Done.getInstance();
        });
  }
}
