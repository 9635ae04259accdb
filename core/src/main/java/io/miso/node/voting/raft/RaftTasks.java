package io.miso.node.voting.raft;

import io.microraft.executor.RaftNodeExecutor;
import io.miso.node.identity.NodeClock;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Runs MicroRaft's tasks in the caller's actor. The library takes its timeouts in whole seconds, so its time runs faster than the node's. */
final class RaftTasks implements RaftNodeExecutor {
  static final int SPEED = 4;

  private final BiConsumer<Duration, Runnable> timers;
  private final Queue<Runnable> due = new ArrayDeque<>();
  private boolean isStopped;

  RaftTasks(BiConsumer<Duration, Runnable> timers) {
    this.timers = timers;
  }

  /** Returns the library's clock. It starts well above 0, which stands for a heartbeat that never came. */
  static Clock clock(NodeClock clock) {
    long originMs = clock.steadyMillis() - Duration.ofHours(1).toMillis();
    InstantSource source = () -> Instant.ofEpochMilli((clock.steadyMillis() - originMs) * SPEED);
    return source.withZone(ZoneOffset.UTC);
  }

  void runDue() {
    while (!isStopped && !due.isEmpty()) {
      due.remove().run();
    }
  }

  void stop() {
    isStopped = true;
  }

  @Override
  public void execute(Runnable task) {
    due.add(task);
  }

  @Override
  public void submit(Runnable task) {
    due.add(task);
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    timers.accept(Duration.ofMillis(unit.toMillis(delay) / SPEED), () -> {
      due.add(task);
      runDue();
    });
  }
}
