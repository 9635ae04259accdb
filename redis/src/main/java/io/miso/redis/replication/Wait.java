package io.miso.redis.replication;

import io.miso.node.identity.NodeClock;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.security.NotAllowedException;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code WAIT} or {@code WAITPARENT}. The node's delivery does not wait for disconnected peers, so this repeats it until enough peers have acknowledged or the
 * time is up. Only the event loop may use it.
 */
final class Wait {
  /** A peer that connects during a round is asked in the next one. */
  private static final long FIRST_ROUND_MS = 2_000;

  /** Each round starts over, so rounds grow until a peer that is far behind can finish one. */
  private static final long MAX_ROUND_MS = 60_000;

  /** A call that needs no peer still gives them this long to respond. */
  private static final long SURVEY_MS = 100;

  private static final long MIN_PAUSE_MS = 10;
  private static final long MAX_PAUSE_MS = 500;

  private final ServerContext context;
  private final NodeClock clock = NodeClock.system();
  private final List<ObjectKey> databases;
  private final SyncScope scope;
  private final int wanted;
  private final long timeoutMs;
  private final long startMs = clock.steadyMillis();
  private final CompletableFuture<Integer> result = new CompletableFuture<>();
  private @Nullable CompletableFuture<SyncResult> round;
  private int peers;
  private long roundMs;
  private long pauseMs = MIN_PAUSE_MS;

  /** @param timeoutMs 0 for no timeout */
  Wait(
      ServerContext context,
      List<ObjectKey> databases,
      SyncScope scope,
      long wanted,
      long timeoutMs) {
    this.scope = scope;
    // A round ends by itself if the uplink is down, and a new one would resend data on a slow link.
    this.roundMs = scope == SyncScope.PARENT ? MAX_ROUND_MS : FIRST_ROUND_MS;
    this.context = context;
    this.databases = databases;
    this.wanted = (int) Math.max(0, Math.min(Integer.MAX_VALUE, wanted));
    long limitMs = timeoutMs == 0 ? Long.MAX_VALUE : timeoutMs;
    this.timeoutMs = wanted <= 0 ? Math.min(limitMs, SURVEY_MS) : limitMs;
  }

  /** Returns the number of peers that have the writes. The stage completes on the event loop. */
  CompletionStage<Integer> start() {
    startRound();
    return result;
  }

  /** Ends the wait with the peers that have acknowledged so far. */
  void cancel() {
    result.complete(peers);
    if (round != null) {
      round.cancel(false);
    }
  }

  private long remainingMs() {
    return timeoutMs - (clock.steadyMillis() - startMs);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the callback only queues a task
  private void startRound() {
    if (!result.isDone()) {
      Duration timeout = Duration.ofMillis(Math.max(1, Math.min(roundMs, remainingMs())));
      round = (scope == SyncScope.PARENT
              ? context.node().deliverToParent(databases, wanted, timeout)
              : context.node().deliverWrites(databases, wanted, timeout))
          .toCompletableFuture();
      round.whenComplete((outcome, failure) -> context.execute(() -> roundEnded(outcome, failure)));
    }
  }

  private void roundEnded(@Nullable SyncResult outcome, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null && !(cause instanceof BusyException)) {
      String code = cause instanceof NotAllowedException ? "ERR " : "TRYAGAIN ";
      result.completeExceptionally(new RedisException(code + cause.getMessage()));
      return;
    }
    peers = Math.max(peers, outcome == null ? 0 : outcome.acknowledged().size());
    long remainingMs = remainingMs();

    // With failover, no further peer will acknowledge.
    if (peers >= wanted
        || remainingMs <= 0
        || context.node().primaries().route(databases.get(0).function()).hasFailover()) {
      result.complete(peers);
    } else {
      var unused = context.schedule(Math.min(pauseMs, remainingMs), this::startRound);
      pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
      if (outcome != null && !outcome.missing().isEmpty()) {
        roundMs = Math.min(MAX_ROUND_MS, 2 * roundMs);
      }
    }
  }
}
