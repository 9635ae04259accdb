package io.miso.node.replication.fetch;

import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** The deadlines of all fetches of a node, on one timer. The timer is not a peer's, because a peer's actor can be busy for longer than a deadline. */
final class FetchDeadlines {
  private final NodeClock clock;
  private final Fetches.Timer timer;
  private final long shortestMs;
  private final Queue<Fetch> added = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean armed = new AtomicBoolean();

  /** The fetches that were still open at a check. Only the timer uses it. */
  private final Queue<Fetch> slow =
      new PriorityQueue<>(Comparator.comparingLong(Fetch::deadlineMs));

  /** @param shortestMs no fetch has less time than this */
  FetchDeadlines(NodeClock clock, Fetches.Timer timer, long shortestMs) {
    this.clock = clock;
    this.timer = timer;
    this.shortestMs = shortestMs;
  }

  /** Thread-safe. */
  void add(Fetch fetch) {
    added.add(fetch);
    arm(shortestMs);
  }

  private void arm(long delayMs) {
    if (!armed.get() && !armed.getAndSet(true)) {
      timer.after(Duration.ofMillis(delayMs), this::check);
    }
  }

  private void check() {
    for (Fetch fetch = added.poll(); fetch != null; fetch = added.poll()) {
      if (!fetch.isOver()) {
        slow.add(fetch);
      }
    }
    long nowMs = clock.steadyMillis();
    while (!slow.isEmpty() && (slow.peek().isOver() || slow.peek().deadlineMs() <= nowMs)) {
      Fetch due = slow.remove();
      due.deadlinePassed();
      if (!due.isOver()) {
        slow.add(due);
      }
    }
    armed.set(false);
    if (!slow.isEmpty()) {
      arm(Math.min(shortestMs, slow.peek().deadlineMs() - nowMs));
    } else if (!added.isEmpty()) {
      arm(shortestMs);
    }
  }
}
