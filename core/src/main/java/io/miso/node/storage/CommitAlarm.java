package io.miso.node.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.node.identity.NodeClock;
import java.util.concurrent.CompletableFuture;

/**
 * The deadline of the next commit. A busy node sets one for each commit, and nearly always commits before it. Clearing the deadline therefore leaves the timer
 * running, and a later deadline reuses that timer, so that neither wakes a thread. Thread-safe.
 */
final class CommitAlarm {
  private static final long NONE = Long.MAX_VALUE;

  private final NodeClock clock;
  private final Runnable action;

  @GuardedBy("this")
  private long deadlineMs = NONE;

  @GuardedBy("this")
  private boolean hasRung;

  @GuardedBy("this")
  private boolean isStopped;

  /** Invariant: the timer fires no later than the deadline. */
  @GuardedBy("this")
  private long timerMs = NONE;

  @GuardedBy("this")
  private CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);

  /** @param action runs at the deadline, and must only send a message */
  CommitAlarm(NodeClock clock, Runnable action) {
    this.clock = clock;
    this.action = action;
  }

  /** Sets the deadline by the steady clock, unless there is an earlier one. */
  synchronized void setAtLatest(long timeMs) {
    deadlineMs = Math.min(deadlineMs, timeMs);
    if (deadlineMs < timerMs && !isStopped) {
      startTimer(deadlineMs);
    }
  }

  /** Returns true if the action has run since the last {@link #clear}. */
  synchronized boolean hasRung() {
    return hasRung;
  }

  synchronized void clear() {
    deadlineMs = NONE;
    hasRung = false;
  }

  /** Frees the timer, and ignores all further deadlines. */
  synchronized void stop() {
    isStopped = true;
    clear();
    stopTimer();
  }

  @GuardedBy("this")
  private void startTimer(long timeMs) {
    stopTimer();
    timerMs = timeMs;
    timer = clock.after(Math.max(0, timeMs - clock.steadyMillis()), () -> fired(timeMs));
  }

  /** Cancelling the future would create an exception with a stack trace. */
  @GuardedBy("this")
  private void stopTimer() {
    timerMs = NONE;
    timer.complete(null);
  }

  private synchronized void fired(long timeMs) {
    if (timeMs != timerMs) {
      return;
    }
    timerMs = NONE;
    if (deadlineMs <= timeMs) {
      clear();
      hasRung = true;
      action.run();
    } else if (deadlineMs != NONE) {
      startTimer(deadlineMs);
    }
  }
}
