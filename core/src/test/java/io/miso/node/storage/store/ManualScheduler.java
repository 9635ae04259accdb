package io.miso.node.storage.store;

import java.util.ArrayList;
import java.util.List;

/** Runs the background work of a store when the test asks for it. */
final class ManualScheduler implements Scheduler {
  private record Timer(long delayMs, Runnable task) {}

  private final List<Timer> timers = new ArrayList<>();

  @Override
  public synchronized void after(long delayMs, Runnable task) {
    timers.add(new Timer(delayMs, task));
  }

  /** Returns the delays of the tasks that have not run. */
  synchronized List<Long> delaysMs() {
    return timers.stream().map(Timer::delayMs).toList();
  }

  /** Runs the tasks that are scheduled now. */
  void runAll() {
    takeAll().forEach(timer -> timer.task().run());
  }

  private synchronized List<Timer> takeAll() {
    List<Timer> due = List.copyOf(timers);
    timers.clear();
    return due;
  }
}
