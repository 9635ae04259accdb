package io.miso.node.voting;

import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The few delayed tasks of a voter and its Raft member. They share one timer, and any event runs those that are due. */
final class VoterTimers {
  private record Task(long dueMs, Runnable action) {}

  private final NodeClock clock;
  private final Consumer<Duration> timer;

  /** Sorted by time, and then by age. */
  private final List<Task> tasks = new ArrayList<>();

  private long wakeMs = Long.MIN_VALUE;

  /** @param timer causes an event after a delay, in place of the previous one */
  VoterTimers(NodeClock clock, Consumer<Duration> timer) {
    this.clock = clock;
    this.timer = timer;
  }

  void add(Duration delay, Runnable action) {
    long dueMs = clock.steadyMillis() + delay.toMillis();
    int index = tasks.size();
    while (index > 0 && tasks.get(index - 1).dueMs() > dueMs) {
      index--;
    }
    tasks.add(index, new Task(dueMs, action));
  }

  /** Returns when the first task is due. The voter's periodic check is always among the tasks. */
  long nextDueMs() {
    return tasks.get(0).dueMs();
  }

  /** Runs the first task, or returns false if it is not due. */
  boolean runNext() {
    boolean isDue = nextDueMs() <= clock.steadyMillis();
    if (isDue) {
      tasks.remove(0).action().run();
    }
    return isDue;
  }

  void wakeAt(long timeMs) {
    if (timeMs != wakeMs) {
      wakeMs = timeMs;
      timer.accept(Duration.ofMillis(Math.max(1, timeMs - clock.steadyMillis())));
    }
  }

  /** Notes that the timer has fired. */
  void woke() {
    wakeMs = Long.MIN_VALUE;
  }
}
