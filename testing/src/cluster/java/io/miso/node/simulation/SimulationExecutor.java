package io.miso.node.simulation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the actors of a whole cluster on one thread and tells when nothing is left to do. An actor with a message is always queued here, so
 * an idle executor means that every mailbox is empty, or on a machine that is frozen: that makes a simulation settle between two ticks without sleeping.
 */
final class SimulationExecutor {
  private static final ConcurrentHashMap<String, SimulationExecutor> INSTANCES =
      new ConcurrentHashMap<>();

  private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final ConcurrentHashMap<String, SimulatedMachine> machines = new ConcurrentHashMap<>();
  private final Thread thread;
  private int outstanding;
  private volatile @Nullable Throwable failure;
  private volatile boolean stopped;

  private SimulationExecutor(String id) {
    thread = new Thread(this::work, "simulation-" + id);
    thread.setDaemon(true);
    thread.start();
  }

  /** The executor that all systems of one cluster share. */
  static SimulationExecutor of(String id) {
    return INSTANCES.computeIfAbsent(id, SimulationExecutor::new);
  }

  /** Ends the thread; systems that share it must be down. */
  static void remove(String id) {
    SimulationExecutor executor = INSTANCES.remove(id);
    if (executor != null) {
      executor.stopped = true;
      executor.thread.interrupt();
    }
  }

  /** What runs the actors of one node. */
  SimulatedMachine partOf(String node) {
    return machines.computeIfAbsent(node, name -> new SimulatedMachine(this));
  }

  /** Waits until nothing is left to do. */
  void settle() {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    if (Thread.currentThread() == thread) {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        run(task);
        requireTimeLeft(deadlineNs);
      }
    } else {
      awaitIdle(deadlineNs);
    }
    if (failure != null) {
      throw new AssertionError("a simulated actor failed", failure);
    }
  }

  private void requireRunning() {
    if (stopped) {
      throw new IllegalStateException("the simulated cluster is closed");
    }
  }

  private synchronized void awaitIdle(long deadlineNs) {
    while (outstanding > 0) {
      requireRunning();
      try {
        wait(requireTimeLeft(deadlineNs));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }
  }

  /** Returns the milliseconds until the deadline. */
  private static long requireTimeLeft(long deadlineNs) {
    long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
    if (leftMs <= 0) {
      throw new AssertionError("the simulated actors did not settle within 30 s of real time");
    }
    return leftMs;
  }

  /** Runs the task between those of actors, not beside them, and answers what it answers. */
  <T> T call(Supplier<T> task) {
    if (Thread.currentThread() == thread) {
      return task.get();
    }
    requireRunning();
    CompletableFuture<T> result = new CompletableFuture<>();
    execute(() -> {
      try {
        result.complete(task.get());
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
      }
    });
    return result.join();
  }

  void execute(Runnable task) {
    synchronized (this) {
      outstanding++;
    }
    tasks.add(task);
  }

  private void work() {
    while (!stopped) {
      try {
        run(tasks.take());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failure = e;
    } finally {
      done();
    }
  }

  boolean isStopped() {
    return stopped;
  }

  private synchronized void done() {
    if (--outstanding == 0) {
      notifyAll();
    }
  }
}
