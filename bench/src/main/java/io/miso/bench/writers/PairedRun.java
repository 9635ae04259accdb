package io.miso.bench.writers;

import io.miso.bench.load.CallerThreads;
import io.miso.bench.load.LoadDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Two clusters that get the same requests at the same time and rate, so that a change in the machine's speed affects both alike.
 *
 * @param servedShare the share of the due requests that the slower cluster served in time
 */
record PairedRun(Cost candidate, Cost reference, double servedShare) {
  /** The warm-up drops its backlog this often, so that no cluster catches up in a burst whose keys expire during the measurement. */
  private static final int WARMUP_STEP_SECONDS = 5;

  static PairedRun of(CostOptions.Case subject, CostOptions options) throws Exception {
    try (Cluster candidate = new Cluster(subject.variant().candidate(), subject.workload());
        Cluster reference = new Cluster(subject.variant().reference(), subject.workload())) {
      List<Side> sides =
          List.of(new Side(candidate, subject, options), new Side(reference, subject, options));
      together(sides, Side::start);
      for (int left = options.warmup(); left > 0; left -= WARMUP_STEP_SECONDS) {
        int seconds = Math.min(left, WARMUP_STEP_SECONDS);
        together(sides, side -> side.load(seconds));
      }
      List<Cost> costs = together(sides, Side::measure);
      together(sides, Side::check);
      double served = Math.min(costs.get(0).requests(), costs.get(1).requests());
      int depth = subject.variant().depth();
      int roundTrips = options.rate() / depth;
      return new PairedRun(
          costs.get(0), costs.get(1), served / depth / roundTrips / options.seconds());
    }
  }

  private interface Step<R> {
    R run(Side side) throws Exception;
  }

  private static <R> List<R> together(List<Side> sides, Step<R> step) throws Exception {
    return CallerThreads.start(sides.size(), i -> step.run(sides.get(i))).await();
  }

  /** One cluster with its callers. */
  private static final class Side {
    private final Cluster cluster;
    private final Workload workload;
    private final int depth;
    private final CostOptions options;
    private final List<Runnable> callers = new ArrayList<>();
    private final Tally total = new Tally();

    Side(Cluster cluster, CostOptions.Case subject, CostOptions options) {
      this.cluster = cluster;
      this.workload = subject.workload();
      this.depth = subject.variant().depth();
      this.options = options;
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
      long requests = new LoadDriver(
              callers.size(), options.rate() / depth, Duration.ofSeconds(seconds))
          .run(callers::get).stream()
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
