package io.miso.bench.memory;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Machine;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.Window;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Very many small counters on daemons with a small heap, as users start and reach them. One daemon is filled, restarted and read. Or it is filled, a second one gets all
 * counters, the two are cut apart, each adds to every counter, and both have to have every sum.
 */
public final class MillionBenchmark {
  /** As many as a node allows unless it is told otherwise. */
  private static final int PER_OBJECT = 10_000;

  private static final int UNDER_WAY = 100;
  private static final int LOOKS = 5_000;
  private static final int RESTARTS = 4;
  private static final Duration POLL = Duration.ofMillis(200);

  /** Counters that tell whether the nodes agree yet. */
  private static final int PROBES = 500;

  /** Of those on the heap that are named. */
  private static final int CLASSES = 6;

  private static final double MB_IN_A_MIB = 1.048576;

  /** Until no counter is in memory. */
  private static final long IDLE_SECONDS = 70;

  private final Report report;
  private final int counters;
  private final int heap;
  private final int before;
  private final Random random = new Random(1);
  private final Machine first = Machine.create(1);
  private final Table steps;
  private final Plot memory;
  private long stepBegan;

  private MillionBenchmark(Report report, Arguments arguments)
      throws IOException, InterruptedException {
    this.report = report;
    this.counters =
        report.setting("counters", arguments.number("--counters", 2 * LOOKS, 1_000_000));
    this.heap = report.setting("heap, MiB", arguments.number("--heap", 0, 256));
    this.before = report.setting(
        "additions per counter before the partition", arguments.number("--before", 0, 1));
    this.steps = report.table("step", "seconds", "peak resident memory per daemon so far, MB");
    this.memory = report.plot("memory", new Plot("Peak resident memory per daemon, MB", "step"));
  }

  /** Takes {@code restart} or {@code cut}, then options. */
  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(
          Set.of("--counters", "--heap", "--before"), Arrays.copyOfRange(args, 1, args.length));
      new MillionBenchmark(report, arguments).run(args[0].equals("cut"));
    });
  }

  private void run(boolean withPeer) throws Exception {
    // First, so that no daemon competes with Redis for the processors.
    Series redis = withPeer ? measureRedis() : null;
    Daemon filled = daemon(first);
    double resident;
    try (MeasuredProcess daemon = filled.start().process();
        Miso miso = filled.connect()) {
      miso.statefulObject().getPNCounter("first").add(1);
      JvmMemory jvm = new JvmMemory(daemon.pid());
      JvmMemory.Resident atFirst = jvm.resident();
      Map<String, Long> empty = jvm.heapByClass();
      stepBegan = System.nanoTime();
      for (int round = 0; round < before; round++) {
        addToAll(miso);
      }
      resident = done("fill", daemon);
      if (redis != null) {
        resident = cutAndHeal(daemon, miso, redis);
        if (heap == 0) {
          return; // the targets for memory assume a small heap
        }
        report.atMost(
            "peak resident memory while a network partition heals, MB", Series.of(resident), 400);
        JvmMemory.Resident atLast = jvm.resident();
        report
            .table("resident memory of the first daemon, MB", "heap", "outside the heap")
            .row("after the start", atFirst.heap() / 1e6, atFirst.rest() / 1e6)
            .row("after the check", atLast.heap() / 1e6, atLast.rest() / 1e6);
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        heapGrowth(empty, jvm.heapByClass());
        return;
      }
      TimeUnit.SECONDS.sleep(1); // in mode async, the last additions may not be on disk yet
      daemon.kill();
    }
    restarts(filled);
    try (MeasuredProcess daemon = filled.start().process();
        Miso miso = filled.connect()) {
      stepBegan = System.nanoTime();
      Table reads = report.table(
          "reads of " + Table.text(LOOKS) + " counters, ms",
          "first read, p50",
          "p99",
          "second read, p50",
          "p99");
      PrimitiveIterator.OfInt unread = random.ints(0, counters).distinct().iterator();
      look(miso, unread, "just after the start", reads);
      Series later = look(miso, unread, "later", reads);
      report.atMost("read of an evicted counter, p99, ms", Series.of(later.quantile(0.99)), 5);
      report.atMost(
          "peak resident memory with many counters, MB",
          Series.of(Math.max(resident, done("first reads", daemon))),
          450);
    }
  }

  private Series measureRedis() throws Exception {
    Series seconds =
        report.samples("Redis full resynchronisation, s", RedisResync.seconds(counters));
    report.table("Redis full resynchronisation, s").row(seconds);
    return seconds;
  }

  /** Both are bytes by class. */
  private void heapGrowth(Map<String, Long> empty, Map<String, Long> idle) {
    Map<String, Double> grown = new HashMap<>();
    idle.forEach((name, bytes) -> grown.put(name, (double) bytes / counters));
    empty.forEach((name, bytes) -> grown.merge(name, (double) -bytes / counters, Double::sum));
    double left = grown.values().stream().mapToDouble(Double::doubleValue).sum();
    report.atMost("total heap growth per evicted counter, bytes", Series.of(left), 100);
    Table classes = report.table("class", "bytes per evicted counter");
    for (Map.Entry<String, Double> each : grown.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(CLASSES)
        .toList()) {
      classes.row("`" + each.getKey() + "`", each.getValue());
      left -= each.getValue();
    }
    classes.row("all others", left);
  }

  /** The first start follows a kill, the others a clean stop. A start with an empty directory shows the share of the JVM. */
  private void restarts(Daemon filled) throws IOException {
    report.atMost(
        "restart after kill -9, until a client is connected, s",
        Series.of(secondsToStart(filled)),
        10);
    double[] full = new double[RESTARTS];
    double[] empty = new double[RESTARTS];
    for (int i = 0; i < RESTARTS; i++) {
      full[i] = secondsToStart(filled);
      empty[i] = secondsToStart(daemon(first));
    }
    report.atMost(
        "restart with many counters, until a client is connected, s", Series.of(full[0]), 5);
    report
        .table("later restarts, s", "start with an empty directory, s")
        .row(
            report.samples("later restarts, s", Series.of(Arrays.copyOfRange(full, 1, RESTARTS))),
            report.samples("empty start, s", Series.of(empty)));
  }

  @SuppressWarnings("try") // both only have to be there
  private double secondsToStart(Daemon daemon) throws IOException {
    long began = System.nanoTime();
    try (MeasuredProcess process = daemon.start().process();
        Miso miso = daemon.connect()) {
      return Wait.millisSince(began) / 1e3;
    }
  }

  /** Answers the times of first reads. A second one finds the counter in memory: it tells how much of those is owed to a JVM that still compiles. */
  private Series look(Miso miso, PrimitiveIterator.OfInt unread, String when, Table reads) {
    double[][] millis = new double[2][LOOKS];
    for (int look = 0; look < LOOKS; look++) {
      int number = unread.nextInt();
      for (double[] ofRead : millis) {
        long began = System.nanoTime();
        Report.require("counter " + number, counter(miso, number).getValue(), before);
        ofRead[look] = Wait.millisSince(began);
      }
    }
    Series cold = report.samples("first reads " + when + ", ms", Series.of(millis[0]));
    Series again = Series.of(millis[1]);
    reads.row(
        when, cold.quantile(0.5), cold.quantile(0.99), again.quantile(0.5), again.quantile(0.99));
    return cold;
  }

  /** Returns the peak resident memory of either daemon. */
  private double cutAndHeal(MeasuredProcess daemon, Miso here, Series redis) throws Exception {

    Machine second = Machine.create(2);
    Daemon empty = daemon(second);
    stepBegan = System.nanoTime();
    try (empty) {
      MeasuredProcess peer = empty.start().process();
      done("start the peer", daemon, peer);
      long began = System.nanoTime();
      try (Miso there = empty.connect()) {
        there.statefulObject().registerServerlessFunction();
        Wait.until(
            "the peer has all counters", POLL, () -> crdts(empty) > (before == 0 ? 0 : counters));
        done("replicate to the peer", daemon, peer);
        sync(here);
        if (before > 0) {
          atMostTimesRedis("an empty node gets all counters", began, redis, 6);
        }
        done("confirm by `sync`", daemon, peer);
        cut(second, here, there);
        requireAll(List.of(here, there), counter -> counter.addAsync(1), before + 1);
        done("write during the partition", daemon, peer);
        second.cut(false);
        began = System.nanoTime();
        Wait.until("the nodes reconnect", POLL, () -> reachesPeer(empty));
        done("reconnect", daemon, peer);
        Wait.until("the nodes agree", POLL, () -> agree(here, there));
        done("reconcile", daemon, peer);
        sync(here);
        sync(there);
        atMostTimesRedis("two nodes reconcile all counters", began, redis, 12);
        done("confirm by `sync` on both", daemon, peer);
        // Otherwise a read could fetch from the peer what replication did not deliver.
        cut(second, here, there);
        requireAll(List.of(here, there), PNCounter::getValueAsync, before + 2);
        return done("check all sums", daemon, peer);
      }
    }
  }

  /** Unlike a read or a {@code sync}, a status request does not make the daemon fetch or send anything. */
  private static long crdts(Daemon daemon) {
    return daemon.status().getFunctionsList().stream()
        .mapToLong(FunctionStatus::getCrdts)
        .sum();
  }

  private static boolean reachesPeer(Daemon daemon) {
    return daemon.status().getPeersList().stream()
        .anyMatch(peer -> peer.getReachability() == Reachability.REACHABLE);
  }

  private void atMostTimesRedis(String what, long began, Series redis, double limit) {
    double seconds = Wait.millisSince(began) / 1e3;
    report.atMost(
        what + " / Redis full resynchronisation", Series.of(seconds / redis.median()), limit);
  }

  private void requireAll(
      List<Miso> functions, Function<PNCounter, CompletionStage<Long>> call, long sum)
      throws ExecutionException, InterruptedException {
    forAll(
        functions,
        (counter, number) -> call.apply(counter)
            .thenAccept(value -> Report.require("counter " + number, value, sum)));
  }

  private static void cut(Machine machine, Miso... functions) throws Exception {
    machine.cut(true);
    for (Miso miso : functions) {
      Wait.until(
          "the partition is detected",
          Duration.ofSeconds(1),
          () -> !miso.statefulObject().sync(Duration.ofSeconds(1)).unreachable().isEmpty());
    }
  }

  /** Stops at the first wrong sum, so that polling costs the nodes little. */
  private boolean agree(Miso here, Miso there) {
    return random
        .ints(PROBES, 0, counters)
        .allMatch(number -> counter(here, number).getValue() == before + 2
            && counter(there, number).getValue() == before + 2);
  }

  private void sync(Miso miso) throws Exception {
    for (int number = 0; number < counters; number += PER_OBJECT) {
      StatefulObject object = object(miso, number);
      Wait.until(
          "the peer has an object",
          POLL,
          () -> !object.sync(Duration.ofMinutes(1)).acknowledged().isEmpty());
      tell(number + PER_OBJECT);
    }
  }

  /** A single refusal ends the experiment. */
  private void addToAll(Miso... functions) throws ExecutionException, InterruptedException {
    forAll(List.of(functions), (counter, number) -> counter.addAsync(1));
  }

  private void forAll(
      List<Miso> functions, BiFunction<PNCounter, Integer, CompletionStage<?>> operation)
      throws ExecutionException, InterruptedException {
    new Window(UNDER_WAY).send(counters, number -> {
      tell(number + 1);
      return CompletableFuture.allOf(functions.stream()
          .map(miso -> operation.apply(counter(miso, number), number).toCompletableFuture())
          .toArray(CompletableFuture[]::new));
    });
  }

  private void tell(int done) {
    if (done % (counters / 5) == 0) {
      report.progress(Table.text(done) + " counters");
    }
  }

  /** Answers the most resident memory of one of them. */
  private double done(String step, MeasuredProcess... daemons) throws IOException {
    double resident = 0;
    for (MeasuredProcess daemon : daemons) {
      resident = Math.max(resident, daemon.mostResidentMegabytes() * MB_IN_A_MIB);
    }
    steps.row(
        step, report.samples(step + ", s", Series.of(Wait.millisSince(stepBegan) / 1e3)), resident);
    memory.add("resident", step, resident);
    report.progress("done: " + step + ", " + Table.text(resident) + " MB");
    stepBegan = System.nanoTime();
    return resident;
  }

  private Daemon daemon(Machine machine) throws IOException {
    // A restart counts until the node serves, which it does during a warm-up too.
    Daemon daemon = new Daemon().on(machine, first).withoutWarmUp();
    return heap > 0 ? daemon.withJavaOptions("-Xmx" + heap + "m") : daemon;
  }

  private static StatefulObject object(Miso miso, int number) {
    return miso.statefulObject("devices-" + number / PER_OBJECT);
  }

  private static PNCounter counter(Miso miso, int number) {
    return object(miso, number).getPNCounter("counter-" + number);
  }
}
