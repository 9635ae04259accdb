package io.miso.bench.allreduce;

import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.miso.bench.allreduce.SummingFunction.Store;
import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.Machine;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.report.Turns;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A million integers in a thousand chunks, each sent to a function over HTTP; then the function on every machine reads the sum. Five machines have a function and a
 * daemon each, and a sixth has Redis and MinIO. The caller reaches functions without delay.
 */
public final class AllReduceBenchmark {
  private static final int CHUNKS = 1_000;
  private static final int NUMBERS = 1_000;
  private static final int MACHINES = 5;
  private static final int SLOW_MS = 5;
  private static final Pattern PING = Pattern.compile("time=([0-9.]+) ms");

  /**
   * One sum.
   *
   * @param functionsMs the processor time of all functions meanwhile
   * @param serversMs that of the daemons, Redis and MinIO
   * @param bytes sent and received on the network interfaces between the machines that have a function
   */
  private record Job(
      double writingMs, double readingMs, double functionsMs, double serversMs, double bytes) {
    double totalMs() {
      return writingMs + readingMs;
    }
  }

  private final Report report;
  private final int rounds;
  private final int s3Rounds;
  private final int warmup;
  private final int practice;
  private final ExecutorService callers;
  private final List<byte[]> chunks = new ArrayList<>();
  private final List<Machine> machines = new ArrayList<>();
  private final List<MeasuredProcess> functions = new ArrayList<>();
  private final List<MeasuredProcess> servers = new ArrayList<>();
  private final Machine stores = Machine.create(MACHINES + 1);
  private long sum;
  private int jobs;

  private AllReduceBenchmark(Report report, Arguments arguments)
      throws IOException, InterruptedException {
    this.report = report;
    rounds = report.setting("rounds", arguments.number("--rounds", 1, 100));
    s3Rounds = report.setting("MinIO rounds", arguments.number("--s3-rounds", 0, rounds));
    warmup = report.setting("warm-up rounds", arguments.number("--warmup", 1, 30));
    practice =
        report.setting("warm-up writes per machine", arguments.number("--writes", 0, 80_000));
    callers = Executors.newFixedThreadPool(
        report.setting("callers", arguments.number("--callers", 1, 16)));
    Random random = new Random(1);
    for (int chunk = 0; chunk < CHUNKS; chunk++) {
      int[] numbers = random.ints(NUMBERS, 0, 1_000).toArray();
      sum += IntStream.of(numbers).sum();
      chunks.add(IntStream.of(numbers)
          .mapToObj(Integer::toString)
          .collect(Collectors.joining(","))
          .getBytes(StandardCharsets.UTF_8));
    }
  }

  public static void main(String[] args) {
    Report.of(report -> new AllReduceBenchmark(
            report,
            new Arguments(
                Set.of("--rounds", "--s3-rounds", "--warmup", "--writes", "--callers"), args))
        .run());
  }

  /** What is started ends with this process. */
  private void run() throws Exception {
    startStores();
    while (machines.size() < MACHINES) {
      startMachine();
    }
    practise();
    turns(MACHINES).run(report, warmup, 0);
    if (s3Rounds > 0) {
      turns(MACHINES, List.of(Store.S3)).run(report, s3Rounds / 10, 0);
    }
    Table trips = report.table(
        "added round trip, ms",
        "ping from function to Redis under load, ms",
        "ping between nodes under load, ms");
    measure(0, trips);
    stores.slow(SLOW_MS);
    for (Machine machine : machines) {
      machine.slow(SLOW_MS);
    }
    measure(SLOW_MS, trips);
  }

  /** A job has 200 writes for each machine, so jobs alone would take hundreds of rounds until ten JVMs have compiled them. */
  private void practise() {
    for (Store store : turns(MACHINES).contenders()) {
      report.progress("warming up " + store);
      all(
          MACHINES * practice / SummingFunction.PRACTISED,
          number -> call(
              store,
              MACHINES,
              number % MACHINES,
              "practise/" + store.name() + "-" + number / MACHINES,
              new byte[0]));
    }
  }

  private void startStores() throws Exception {
    report.setting(
        "Redis", MeasuredProcess.output(List.of("redis-server", "--version")).strip());
    servers.add(MeasuredProcess.start(
            "Redis",
            stores.run(List.of(
                "redis-server",
                "--port",
                Integer.toString(SummingFunction.REDIS_PORT),
                "--protected-mode",
                "no",
                "--save",
                "")),
            Pattern.compile("Ready to accept"))
        .telling(line -> {}));
    if (s3Rounds > 0) {
      report.setting(
          "MinIO",
          MeasuredProcess.output(List.of("minio", "--version"))
              .lines()
              .findFirst()
              .orElseThrow());
      ProcessBuilder minio = stores
          .run(List.of(
              "minio",
              "server",
              "--address",
              ":" + SummingFunction.S3_PORT,
              Directories.create().toString()))
          .redirectErrorStream(true);
      minio
          .environment()
          .putAll(Map.of(
              "MINIO_ROOT_USER",
              SummingFunction.S3_KEY,
              "MINIO_ROOT_PASSWORD",
              SummingFunction.S3_KEY,
              "MINIO_UPDATE",
              "off",
              "MINIO_BROWSER",
              "off",
              "HOME",
              Directories.create().toString()));
      servers.add(
          MeasuredProcess.start("MinIO", minio, Pattern.compile("API: ")).telling(line -> {}));
      SummingFunction.s3(stores.nearAddress())
          .path("sums")
          .method(HttpMethod.PUT)
          .execute();
    }
  }

  private void startMachine() throws Exception {
    Machine machine = Machine.create(machines.size() + 1);
    machines.add(machine);
    report.progress("starting machine " + machine.number());
    servers.add(new Daemon().on(machine, machines.get(0)).start().process());
    List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
    List<String> function = MeasuredProcess.java(
        flags,
        SummingFunction.class,
        machine.address(),
        machines.get(0).address(),
        stores.address());
    functions.add(MeasuredProcess.start(
            "function", machine.run(function), Pattern.compile(SummingFunction.READY))
        .telling(System.err::println));
    // If all connected at the first load, ten cold JVMs could take longer than a function waits.
    call(Store.DAEMON, MACHINES, machines.size() - 1, "read/first", new byte[0]);
  }

  /** @param trips gets those between machines meanwhile */
  private void measure(int addedMs, Table trips) throws Exception {
    Table table = report.table(
        "nodes, " + addedMs + " ms added",
        "store",
        "total, ms",
        "write phase, ms",
        "read phase, ms",
        "total / `INCRBY`",
        "function CPU per request, µs",
        "server CPU per request, µs",
        "both per request and node, µs",
        "bytes per request and node");
    Plot plot = report.plot(
        addedMs + "ms",
        new Plot(
            "AllReduce time with " + addedMs + " ms of latency added, ms (without MinIO)",
            "nodes"));
    try (MeasuredProcess ofStores = ping(stores);
        MeasuredProcess ofNode = ping(machines.get(1))) {
      Queue<Double> toStores = millis(ofStores);
      Queue<Double> toNode = millis(ofNode);
      for (int nodes : List.of(1, 3, MACHINES)) {
        report.progress(nodes + " nodes, " + addedMs + " ms added");
        Turns<Store, Job> turns = turns(nodes).run(report, 1, rounds);
        for (Store store : turns.contenders()) {
          row(table, addedMs, nodes, store.toString(), store, turns);
          plot.add(
              store.toString(),
              Integer.toString(nodes),
              turns.of(store, Job::totalMs).median());
          if (nodes == MACHINES && isMiso(store)) {
            report.atMost(
                "AllReduce time, %d nodes, %d ms added: %s / Redis"
                    .formatted(nodes, addedMs, store),
                turns.ratio(store, Store.INCRBY, Job::totalMs),
                target(store, addedMs));
          }
        }
        if (s3Rounds > 0) {
          Turns<Store, Job> s3 =
              turns(nodes, List.of(Store.S3, Store.INCRBY)).run(report, 0, s3Rounds);
          row(table, addedMs, nodes, Store.S3.toString(), Store.S3, s3);
          row(table, addedMs, nodes, Store.INCRBY + ", alternating with MinIO", Store.INCRBY, s3);
        }
      }
      String name = "round trips with " + addedMs + " ms added; to ";
      trips.row(
          addedMs,
          report.samples(name + "Redis", Series.of(toStores, Double::doubleValue)),
          report.samples(name + "a node", Series.of(toNode, Double::doubleValue)));
    }
  }

  /** Returns the longest acceptable time on five nodes, relative to Redis. */
  private static double target(Store store, int addedMs) {
    if (store == Store.EMBEDDED) {
      return addedMs == 0 ? 0.73 : 0.45;
    }
    return addedMs == 0 ? 1.1 : 0.6;
  }

  /** From the first machine, until it is closed. */
  private MeasuredProcess ping(Machine other) throws IOException {
    return MeasuredProcess.start(
        "ping", machines.get(0).run(List.of("ping", "-n", other.address())), PING);
  }

  /** Grows with each answer. */
  private static Queue<Double> millis(MeasuredProcess ping) {
    Queue<Double> millis = new ConcurrentLinkedQueue<>();
    ping.telling(line ->
        PING.matcher(line).results().forEach(time -> millis.add(Double.valueOf(time.group(1)))));
    return millis;
  }

  private void row(
      Table table, int addedMs, int nodes, String label, Store store, Turns<Store, Job> turns) {
    String name = addedMs + " ms; " + nodes + " nodes; " + label;
    table.row(
        nodes,
        label,
        turns.of(store, Job::totalMs),
        report.samples(name + "; writing", turns.of(store, Job::writingMs)).median(),
        report.samples(name + "; reading", turns.of(store, Job::readingMs)).median(),
        turns.ratio(store, Store.INCRBY, Job::totalMs),
        report
            .samples(name + "; functions", turns.of(store, job -> perRequest(job.functionsMs())))
            .median(),
        report
            .samples(name + "; servers", turns.of(store, job -> perRequest(job.serversMs())))
            .median(),
        turns
            .of(store, job -> perRequest(job.functionsMs() + job.serversMs()) / nodes)
            .median(),
        report
            .samples(name + "; bytes", turns.of(store, job -> job.bytes() / CHUNKS / nodes))
            .median());
  }

  /** Converts the milliseconds of a job to microseconds per request. */
  private static double perRequest(double millis) {
    return millis * 1e3 / CHUNKS;
  }

  private Turns<Store, Job> turns(int nodes) {
    return turns(
        nodes, List.of(Store.DAEMON, Store.EMBEDDED, Store.HASH, Store.INCRBY, Store.NONE));
  }

  private Turns<Store, Job> turns(int nodes, List<Store> contenders) {
    Turns<Store, Job> turns = new Turns<>();
    contenders.forEach(store -> turns.add(store, () -> job(store, nodes)));
    return turns;
  }

  private Job job(Store store, int nodes) throws IOException {
    String job = "job-" + jobs++;
    double functionsMs = processorMs(functions);
    double serversMs = processorMs(servers);
    long bytes = bytes(nodes);
    long began = System.nanoTime();
    all(
        CHUNKS,
        chunk ->
            call(store, nodes, chunk % nodes, "write/" + job + "/" + chunk, chunks.get(chunk)));
    double writingMs = Wait.millisSince(began);
    if (isMiso(store)) {
      all(nodes, machine -> call(store, nodes, machine, "share/" + job, new byte[0]));
    }
    long[] read = new long[nodes];
    all(nodes, machine -> read[machine] = call(store, nodes, machine, "read/" + job, new byte[0]));
    LongStream sums =
        store == Store.NONE ? LongStream.of(LongStream.of(read).sum()) : LongStream.of(read);
    sums.forEach(each -> Report.require(store.toString(), each, sum));
    return new Job(
        writingMs,
        Wait.millisSince(began) - writingMs,
        processorMs(functions) - functionsMs,
        processorMs(servers) - serversMs,
        (double) (bytes(nodes) - bytes));
  }

  private long bytes(int nodes) throws IOException {
    long bytes = 0;
    for (Machine machine : machines.subList(0, nodes)) {
      bytes += machine.bytes();
    }
    return bytes;
  }

  private static double processorMs(List<MeasuredProcess> processes) {
    return processes.stream().mapToLong(process -> process.cpu().toMillis()).sum();
  }

  private static boolean isMiso(Store store) {
    return store == Store.DAEMON || store == Store.EMBEDDED;
  }

  private void all(int count, IntConsumer call) {
    CompletableFuture.allOf(IntStream.range(0, count)
            .mapToObj(number -> CompletableFuture.runAsync(() -> call.accept(number), callers))
            .toArray(CompletableFuture[]::new))
        .join();
  }

  private long call(Store store, int nodes, int machine, String action, byte[] body) {
    try {
      URLConnection call = URI.create("http://" + machines.get(machine).nearAddress() + ":"
              + SummingFunction.PORT + "/" + store.name() + "/" + nodes + "/" + action)
          .toURL()
          .openConnection(Proxy.NO_PROXY);
      call.setDoOutput(true);
      call.getOutputStream().write(body);
      try (InputStream answer = call.getInputStream()) {
        return Long.parseLong(new String(answer.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
