package io.miso.node.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;

/** One machine's share of a {@link SimulationExecutor}: while it is frozen, what is to run on it waits. */
final class SimulatedMachine extends AbstractExecutorService {
  private final SimulationExecutor executor;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean paused;

  SimulatedMachine(SimulationExecutor executor) {
    this.executor = executor;
  }

  synchronized void pause() {
    paused = true;
  }

  synchronized void resume() {
    paused = false;
    waiting.forEach(executor::execute);
    waiting.clear();
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (paused) {
      waiting.add(task);
    } else {
      executor.execute(task);
    }
  }

  /** The systems that share this executor come and go; the cluster ends it. */
  @Override
  public void shutdown() {}

  @Override
  public List<Runnable> shutdownNow() {
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return executor.isStopped();
  }

  @Override
  public boolean isTerminated() {
    return executor.isStopped();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return true;
  }
}
