package io.miso.node;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.node.actor.Lives;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delays the stop of a primary or a standby while the peer that can replace it is still catching up. The node serves as usual meanwhile. Thread-safe. */
final class StopGuard {
  /** Uses the logger of the node, which operators know. */
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  /** The chart's termination grace period includes this time. */
  private static final Duration MAX_DELAY = Duration.ofHours(1);

  private static final long POLL_MS = 100;
  private static final long LOG_INTERVAL_MS = 30_000;

  private final Lives lives;
  private final AtomicLong logDueMs = new AtomicLong(Long.MIN_VALUE);

  StopGuard(Lives lives) {
    this.lives = lives;
  }

  /** Returns a stage that completes once the node may stop, or has waited too long. */
  CompletionStage<Void> whenStoppable() {
    CompletableFuture<Void> stoppable = new CompletableFuture<>();
    poll(stoppable, lives.clock().steadyMillis() + MAX_DELAY.toMillis());
    return stoppable;
  }

  private void poll(CompletableFuture<Void> stoppable, long deadlineMs) {
    if (lives.clock().steadyMillis() < deadlineMs && mustStay()) {
      var unused = lives.clock().after(POLL_MS, () -> poll(stoppable, deadlineMs));
    } else {
      stoppable.complete(null);
    }
  }

  /** Returns true if a function needs this node until a peer has caught up, and occasionally logs that. */
  boolean mustStay() {
    if (lives.over().toCompletableFuture().isDone()) {
      return false;
    }
    Optional<PrimaryStatus> needy =
        lives.node().primaries().status().stream().filter(this::needsThisNode).findFirst();
    long nowMs = lives.clock().steadyMillis();
    if (needy.isPresent() && nowMs >= logDueMs.get()) {
      logDueMs.set(nowMs + LOG_INTERVAL_MS);
      LOG.info(
          "this node keeps serving until '{}' has caught up with function '{}', because stopping now would interrupt that function",
          String.join("' or '", needy.get().getCatchingUpList()),
          needy.get().getFunction());
    }
    return needy.isPresent();
  }

  private boolean needsThisNode(PrimaryStatus function) {
    return function.getCatchingUpCount() > 0
        && List.of(function.getNode(), function.getStandby())
            .contains(lives.settings().nodeName());
  }
}
