package io.miso.bench.writers;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Two clusters that get the same requests at the same time and rate, so that a change in the machine's speed affects both alike.
 *
 * @param servedShare the share of the due requests that the slower cluster served in time
 */
record PairedRun(Cost candidate, Cost reference, double servedShare) {
  /** The warm-up drops its backlog this often, so that no cluster catches up in a burst whose keys expire during the measurement. */
  private static final int WARMUP_STEP_SECONDS = 5;

  static PairedRun of(CostOptions.Case subject, CostOptions options) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Cluster candidate = new Cluster(subject.variant().candidate(), subject.workload());
        Cluster reference = new Cluster(subject.variant().reference(), subject.workload())) {
      List<Side> sides = List.of(
          new Side(candidate, subject, options, threads),
          new Side(reference, subject, options, threads));
      together(threads, sides, Side::start);
      for (int left = options.warmup(); left > 0; left -= WARMUP_STEP_SECONDS) {
        int seconds = Math.min(left, WARMUP_STEP_SECONDS);
        together(threads, sides, side -> side.load(seconds));
      }
      List<Cost> costs = together(threads, sides, Side::measure);
      together(threads, sides, Side::check);
      double served = Math.min(costs.get(0).requests(), costs.get(1).requests());
      int depth = subject.variant().depth();
      int roundTrips = options.rate() / depth;
      return new PairedRun(
          costs.get(0), costs.get(1), served / depth / roundTrips / options.seconds());
    } finally {
      threads.shutdownNow();
    }
  }

  private interface Step<T, R> {
    R run(T subject) throws Exception;
  }

  private static <T, R> List<R> together(ExecutorService threads, List<T> subjects, Step<T, R> step)
      throws Exception {
    List<R> results = new ArrayList<>();
    for (Future<R> result : threads.invokeAll(
        subjects.stream().<Callable<R>>map(each -> () -> step.run(each)).toList())) {
      results.add(result.get());
    }
    return results;
  }

  /** One cluster with its callers. */
  private static final class Side {
    private final Cluster cluster;
    private final Workload workload;
    private final int depth;
    private final CostOptions options;
    private final ExecutorService threads;
    private final List<Runnable> callers = new ArrayList<>();
    private final Tally total = new Tally();

    Side(Cluster cluster, CostOptions.Case subject, CostOptions options, ExecutorService threads) {
      this.cluster = cluster;
      this.workload = subject.workload();
      this.depth = subject.variant().depth();
      this.options = options;
      this.threads = threads;
    }

    Side start() throws Exception {
      cluster.synchronize(options.nodes());
      for (int i = 0; i < options.callers(); i++) {
        Client client = cluster.writers().get(i % options.nodes());
        Traffic traffic = new Traffic(workload, options.data(), i);
        callers.add(
            depth > 1
                ? ((RedisClient) client).pipeliningCaller(traffic, depth)
                : client.caller(traffic));
      }
      return this;
    }

    /** Returns the number of requests served. */
    long load(int seconds) throws Exception {
      Schedule schedule = new Schedule(callers.size(), options.rate() / depth, 0, 0, seconds);
      SystemTimer timer = new SystemTimer(System.nanoTime());
      long requests = together(
              threads,
              IntStream.range(0, callers.size()).boxed().toList(),
              i -> schedule.runUntilEnd(i, callers.get(i), timer))
          .stream()
          .mapToLong(roundTrips -> roundTrips * depth)
          .sum();
      total.successes += requests;
      return requests;
    }

    Cost measure() throws Exception {
      ThreadUsage threadsBefore = ThreadUsage.of(cluster.pids());
      Usage before = cluster.usage();
      long fromMs = System.currentTimeMillis();
      long requests = load(options.seconds());
      long toMs = System.currentTimeMillis();
      ThreadUsage byThread = ThreadUsage.of(cluster.pids()).since(threadsBefore);
      Usage usage = cluster.usage().since(before);
      GcLog.Volume heap = new GcLog.Volume(0, 0);
      for (int i = 0; i < options.nodes(); i++) {
        heap = heap.plus(cluster.gcLog(i).between(fromMs, toMs));
      }
      return new Cost(requests, usage, byThread, heap);
    }

    int check() throws Exception {
      cluster.synchronize(options.nodes());
      return Run.check(cluster, workload, total);
    }
  }
}
