package io.miso.node.runtime;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's clock that tolerates one wrong machine clock. It follows the machine's clock. It ignores a
 * jump of that clock only while a peer has the previous time and none has the new one, for at most
 * an hour. If most peers agree on a time that differs from this node's, it uses theirs.
 * Thread-safe.
 */
public final class AgreedClock implements NodeClock {
  private static final Logger LOG = LoggerFactory.getLogger(AgreedClock.class);

  /** How long to wait for a peer to confirm a jump. */
  private static final long PATIENCE_MS = Duration.ofHours(1).toMillis();

  /** The maximum age of a peer's reported time. */
  private static final long FRESH_MS = Duration.ofMinutes(10).toMillis();

  /** The wall-clock time and the monotonic time of one instant. */
  private record Moment(long millis, long steadyMs) {
    private long at(long nowSteadyMs) {
      return millis + nowSteadyMs - steadyMs;
    }
  }

  private final NodeClock machine;
  private final long skewMs;
  private final Map<NodeId, Moment> others = new ConcurrentHashMap<>();

  /**
   * The state of the machine's clock. Both components change together, because the offset for a
   * wrong clock must not be applied after the clock is corrected.
   *
   * @param accepted the last instant at which the machine's time was accepted
   * @param aheadMs how far the peers were ahead of that time; 0 if they agree with it or are too
   *     few
   */
  private record Agreed(Moment accepted, long aheadMs) {}

  private volatile Agreed agreed;
  private boolean isJumpIgnored;

  /**
   * Creates a clock.
   *
   * @param skew the largest difference at which two clocks count as equal
   */
  public AgreedClock(NodeClock machine, Duration skew) {
    this.machine = machine;
    this.skewMs = skew.toMillis();
    this.agreed = new Agreed(now(), 0);
  }

  @Override
  public long millis() {
    Agreed before = agreed;
    Moment now = now();
    return isSteady(before, now) && now.steadyMs() - before.accepted().steadyMs() < skewMs
        ? now.millis() + before.aheadMs()
        : checkForJump();
  }

  /** Reports an ignored jump, so that nodes whose clocks are corrected together confirm each other. */
  @Override
  public synchronized long reportedMillis() {
    long millis = checkForJump();
    return isJumpIgnored ? machine.millis() : millis;
  }

  @Override
  public long steadyMillis() {
    return machine.steadyMillis();
  }

  @Override
  public NodeClock machine() {
    return machine;
  }

  @Override
  public CompletableFuture<Void> after(long delayMs, Runnable action) {
    return machine.after(delayMs, action);
  }

  private Moment now() {
    return new Moment(machine.millis(), machine.steadyMillis());
  }

  private boolean isSteady(Agreed before, Moment now) {
    return Math.abs(now.millis() - before.accepted().at(now.steadyMs())) <= skewMs;
  }

  /** Returns the time after checking whether the machine's clock has jumped. */
  private synchronized long checkForJump() {
    Agreed before = agreed;
    Moment now = now();
    long expectedMs = before.accepted().at(now.steadyMs());
    Moment previous = new Moment(expectedMs + before.aheadMs(), now.steadyMs());
    if (isSteady(before, now)) {
      agreed = new Agreed(now, before.aheadMs());
    } else if (anyPeerHas(now)
        || !anyPeerHas(previous)
        || now.steadyMs() - before.accepted().steadyMs() >= PATIENCE_MS) {
      LOG.info("this machine's clock was changed by {} ms", now.millis() - expectedMs);
      agreed = new Agreed(now, aheadOf(now));
    } else {
      if (!isJumpIgnored) {
        LOG.warn(
            "clock skew: this machine's clock was changed by {} ms, but no peer has the new time; keeping the previous time for now. Check NTP.",
            now.millis() - expectedMs);
      }
      isJumpIgnored = true;
      return previous.millis();
    }
    isJumpIgnored = false;
    return now.millis() + agreed.aheadMs();
  }

  private boolean anyPeerHas(Moment now) {
    return others.values().stream()
        .anyMatch(other -> isFresh(other, now.steadyMs())
            && Math.abs(other.at(now.steadyMs()) - now.millis()) <= skewMs);
  }

  private static boolean isFresh(Moment other, long steadyMs) {
    return steadyMs - other.steadyMs() < FRESH_MS;
  }

  @Override
  public synchronized void hasTime(NodeId node, long millis) {
    long steadyMs = machine.steadyMillis();
    others.put(node, new Moment(millis, steadyMs));
    others.values().removeIf(other -> !isFresh(other, steadyMs));
    long nowMs = millis();
    Agreed before = agreed;
    long aheadMs = aheadOf(new Moment(nowMs - before.aheadMs(), steadyMs));
    // A smaller difference is attributed to network latency.
    if (Math.abs(aheadMs - before.aheadMs()) > skewMs) {
      LOG.warn(
          aheadMs == 0
              ? "clock skew of {} ms from the other nodes has ended; using this machine's clock again"
              : "clock skew: this machine's clock differs from the other nodes' by {} ms; using their time. Check NTP.",
          aheadMs == 0 ? before.aheadMs() : aheadMs);
      agreed = new Agreed(before.accepted(), aheadMs);
    }
  }

  /**
   * Returns how far the peers are ahead of a time. Returns 0 if any peer has that time, or if no
   * majority of at least two peers agrees on another.
   */
  private long aheadOf(Moment own) {
    List<Long> ahead = new ArrayList<>();
    for (Moment other : others.values()) {
      if (isFresh(other, own.steadyMs())) {
        ahead.add(other.at(own.steadyMs()) - own.millis());
      }
    }
    if (ahead.isEmpty() || ahead.stream().anyMatch(each -> Math.abs(each) <= skewMs)) {
      return 0;
    }
    ahead.sort(null);
    long middle = ahead.get(ahead.size() / 2);
    long agreeing =
        ahead.stream().filter(each -> Math.abs(each - middle) <= skewMs).count();
    return agreeing > 1 && 2 * agreeing > ahead.size() ? middle : 0;
  }
}
