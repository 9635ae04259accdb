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
 * The time of a node, which one wrong clock does not lead astray. It goes with the clock of the machine as long as that goes evenly. A clock that was set counts once another
 * node has that time too, or after an hour. Where most of the others have one time and this node another one, theirs counts. Thread-safe.
 */
public final class AgreedClock implements NodeClock {
  private static final Logger LOG = LoggerFactory.getLogger(AgreedClock.class);

  /** Somebody who is alone has nobody to ask. */
  private static final long PATIENCE_MS = Duration.ofHours(1).toMillis();

  /** What a node said longer ago does not count. */
  private static final long FRESH_MS = Duration.ofMinutes(10).toMillis();

  /** Two times of one moment. */
  private record Moment(long millis, long steadyMs) {
    private long at(long nowSteadyMs) {
      return millis + nowSteadyMs - steadyMs;
    }
  }

  private final NodeClock machine;
  private final long skewMs;
  private final Map<NodeId, Moment> others = new ConcurrentHashMap<>();

  /**
   * What is known of the clock of the machine. Both change at once: what was added to a wrong clock is not to be added to one that was set right.
   *
   * @param right when the machine had the right time last
   * @param aheadMs how far the others were ahead of that; 0 where they agree with it, or are too few
   */
  private record Agreed(Moment right, long aheadMs) {}

  private volatile Agreed agreed;

  /** @param skew by which clocks may differ and count as equal */
  public AgreedClock(NodeClock machine, Duration skew) {
    this.machine = machine;
    this.skewMs = skew.toMillis();
    this.agreed = new Agreed(now(), 0);
  }

  @Override
  public long millis() {
    Agreed before = agreed;
    Moment now = now();
    return isEven(before, now) && now.steadyMs() - before.right().steadyMs() < skewMs
        ? now.millis() + before.aheadMs()
        : looked(now);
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

  private boolean isEven(Agreed before, Moment now) {
    return Math.abs(now.millis() - before.right().at(now.steadyMs())) <= skewMs;
  }

  /** The time, where the clock of the machine may have been set. */
  private synchronized long looked(Moment now) {
    Agreed before = agreed;
    if (isEven(before, now)) {
      agreed = new Agreed(now, before.aheadMs());
    } else if (isOfOthers(now) || now.steadyMs() - before.right().steadyMs() >= PATIENCE_MS) {
      agreed = new Agreed(now, aheadOf(now));
    } else {
      return before.right().at(now.steadyMs()) + before.aheadMs();
    }
    return now.millis() + agreed.aheadMs();
  }

  private boolean isOfOthers(Moment now) {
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
    // What differs by less is the way of the message.
    if (Math.abs(aheadMs - before.aheadMs()) > skewMs) {
      LOG.warn(
          aheadMs == 0
              ? "clock skew of {} ms from the other nodes has ended; using this machine's clock again"
              : "clock skew: this machine's clock differs from the other nodes' by {} ms; using their time. Check NTP.",
          aheadMs == 0 ? before.aheadMs() : aheadMs);
      agreed = new Agreed(before.right(), aheadMs);
    }
  }

  /** How far the others are ahead of a time; 0 where one of them has it, or no two of most have one time. */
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
