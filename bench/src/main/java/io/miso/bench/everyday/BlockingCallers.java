package io.miso.bench.everyday;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a turn with one thread per caller. Each thread waits for a response before it sends its next request. */
final class BlockingCallers {
  interface Call {
    void make(int caller, int key, boolean isRead);
  }

  private BlockingCallers() {}

  /** Returns how many calls each caller completed. */
  static List<Long> run(Turn turn, Call call) throws InterruptedException, ExecutionException {
    long end = System.nanoTime() + turn.length().toNanos();
    List<Callable<Long>> callers = new ArrayList<>();
    for (int i = 0; i < turn.seeds().size(); i++) {
      int caller = i;
      callers.add(() -> callUntil(end, turn, caller, call));
    }
    ExecutorService threads = Executors.newFixedThreadPool(callers.size());
    try {
      List<Long> completed = new ArrayList<>();
      for (Future<Long> caller : threads.invokeAll(callers)) {
        completed.add(caller.get());
      }
      return completed;
    } finally {
      threads.shutdownNow();
    }
  }

  private static long callUntil(long end, Turn turn, int caller, Call call) {
    Turn.Operations operations = turn.operations(caller);
    long completed = 0;
    do {
      int key = operations.nextKey();
      call.make(caller, key, operations.isRead());
      completed++;
    } while (System.nanoTime() - end < 0);
    return completed;
  }
}
