package io.miso.node.replication.audit;

import io.miso.grpc.node.v1.PeerComparison;
import io.miso.node.replication.stream.PeerIdentity;
import java.time.Duration;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a {@link Verification} with one peer now and then. Positions make the nodes converge without it, so a difference in content means damage or a bug.
 * Pure; time is an input.
 */
public final class Audit {
  private static final Logger LOG = LoggerFactory.getLogger(Audit.class);

  private static final double JITTER = 0.25;
  private static final long TIMEOUT_MS = 10 * 60_000;

  private static final long FIRST_DELAY_MS = 10_000;

  /** A round skips the replicas that are changing, so a requested one is repeated up to this many times. */
  private static final int MAX_REPEATS = 3;

  private static final Set<PeerComparison.Result> COMPLETE = Set.of(
      PeerComparison.Result.EQUAL,
      PeerComparison.Result.REPAIRED,
      PeerComparison.Result.NOT_SHARED);

  private final Verification verification;
  private final long intervalMs;
  private final RandomGenerator random;
  private long knownRounds = -1;
  private long nextRoundMs;

  /** The time of the next attempt at a requested round. */
  private long requestedMs = Long.MAX_VALUE;

  private long retryMs;
  private int repeatsLeft;

  public Audit(Verification verification, Duration interval, RandomGenerator random) {
    this.verification = verification;
    this.intervalMs = interval.toMillis();
    this.random = random;
  }

  /** Has a round run soon, because this node has recovered old data. Positions do not reveal the writes that it has kept although the peer has had and lost them. */
  public void request(long nowMs) {
    retryMs = FIRST_DELAY_MS;
    repeatsLeft = MAX_REPEATS;
    requestedMs = nowMs + retryMs;
  }

  /** Starts a round if one was requested, or if neither node has started one for about an interval. */
  public void tick(PeerIdentity peer, long nowMs) {
    if (nowMs >= requestedMs) {
      startRequested(peer, nowMs);
    } else if (knownRounds != verification.rounds()) {
      knownRounds = verification.rounds();
      nextRoundMs = nowMs + Math.round(intervalMs * (1 + JITTER * (2 * random.nextDouble() - 1)));
    } else if (nowMs >= nextRoundMs) {
      verification.start("", nowMs + TIMEOUT_MS, result -> log(peer, result));
    }
  }

  private void startRequested(PeerIdentity peer, long nowMs) {
    retryMs = Math.min(intervalMs, 2 * retryMs);
    requestedMs = nowMs + retryMs;
    verification.start("", nowMs + TIMEOUT_MS, result -> {
      boolean isComplete = COMPLETE.contains(result.getResult());
      if (isComplete && result.getChanging() > 0 && repeatsLeft > 0) {
        repeatsLeft--;
      } else if (isComplete) {
        requestedMs = Long.MAX_VALUE;
      }
      log(peer, result);
    });
  }

  private static void log(PeerIdentity peer, PeerComparison result) {
    if (result.getDiffering() > 0) {
      LOG.info(
          "an audit found {} CRDTs that differ on {} without a change in flight, such as {}, and repaired them. That is normal after a restore, during an upgrade, and for large values whose names were reused; otherwise it points to damaged data or a bug.",
          result.getDiffering(),
          peer,
          result.getExample());
    }
  }
}
