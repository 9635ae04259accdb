package io.miso.node.replication.fetch;

import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The callers that wait for this node to catch up. It polls, because membership, streams, the failure detector and the heap can each end a wait. Thread-safe. */
public final class CatchUpWaits {
  /** Less than the clients' default timeout of a call, so that they learn the reason. */
  private static final long MAX_WAIT_MS = 4_000;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private record Wait(String function, long deadlineMs, Consumer<Boolean> ended) {}

  private final Predicate<String> isCatchingUp;
  private final NodeClock clock;
  private final Fetches.Timer timer;
  private final int maxWaits;
  private final List<Wait> waits = new ArrayList<>();

  /** @param maxWaits further callers fail at once */
  public CatchUpWaits(
      Predicate<String> isCatchingUp, NodeClock clock, Fetches.Timer timer, int maxWaits) {
    this.isCatchingUp = isCatchingUp;
    this.clock = clock;
    this.timer = timer;
    this.maxWaits = maxWaits;
  }

  /** See {@link io.miso.node.engine.table.Replication#awaitCatchUp}. */
  public void await(String function, Consumer<Boolean> ended) {
    if (!isCatchingUp.test(function)) {
      ended.accept(true);
    } else if (!add(new Wait(function, clock.steadyMillis() + MAX_WAIT_MS, ended))) {
      ended.accept(false);
    }
  }

  private synchronized boolean add(Wait wait) {
    if (waits.isEmpty()) {
      timer.after(POLL_INTERVAL, () -> takeEnded().forEach(Runnable::run));
    }
    return waits.size() < maxWaits && waits.add(wait);
  }

  /** Returns the callbacks, which must run outside the lock. */
  private synchronized List<Runnable> takeEnded() {
    List<Wait> open = List.copyOf(waits);
    waits.clear();
    Map<String, Boolean> tested = new HashMap<>();
    List<Runnable> callbacks = new ArrayList<>();
    for (Wait wait : open) {
      boolean isCaughtUp = !tested.computeIfAbsent(wait.function(), isCatchingUp::test);
      if (isCaughtUp || clock.steadyMillis() >= wait.deadlineMs() || !add(wait)) {
        callbacks.add(() -> wait.ended().accept(isCaughtUp));
      }
    }
    return callbacks;
  }
}
