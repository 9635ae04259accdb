package io.miso.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Concurrent callers, each on its own thread. */
public final class CallerThreads<R> {
  /** The work of one caller. Callers are numbered from 0. */
  public interface Work<R> {
    R run(int caller) throws Exception;
  }

  private final List<FutureTask<R>> tasks = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  private CallerThreads() {}

  public static <R> CallerThreads<R> start(int callers, Work<R> work) {
    CallerThreads<R> started = new CallerThreads<>();
    for (int i = 0; i < callers; i++) {
      int caller = i;
      FutureTask<R> task = new FutureTask<>(() -> work.run(caller));
      started.tasks.add(task);
      Thread thread = new Thread(task, "caller-" + caller);
      thread.setDaemon(true);
      thread.start();
      started.threads.add(thread);
    }
    return started;
  }

  /** Returns the callers' results in their order. If a caller has failed, this method interrupts the remaining callers and joins their threads. */
  public List<R> await() throws ExecutionException, InterruptedException {
    try {
      List<R> results = new ArrayList<>();
      for (FutureTask<R> task : tasks) {
        results.add(task.get());
      }
      return results;
    } finally {
      tasks.forEach(task -> task.cancel(true));
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }
}
