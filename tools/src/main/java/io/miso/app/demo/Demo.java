package io.miso.app.demo;

import io.miso.app.child.ChildProcess;
import io.miso.app.connection.NodeConnection;
import io.miso.app.demo.Cluster.Member;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.app.status.ActorLines;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One run of the demo: starts the cluster, sends the work, and checks the result on every node. */
final class Demo {
  private static final Duration ACQUAINTANCE_LIMIT = Duration.ofSeconds(30);
  private static final int SHOWN_LOG_LINES = 10;

  private final Cluster.Options options;
  private final Progress progress;
  private volatile boolean interrupted;

  Demo(Cluster.Options options, Progress progress) {
    this.options = options;
    this.progress = progress;
  }

  /**
   * Runs the demo on these numbers.
   *
   * @throws UserFailure if a process or a chunk fails, or a sum is wrong
   */
  void run(Workload workload) {
    Stopwatch total = Stopwatch.start();
    progress.line(headline(workload));
    if (options.secure()) {
      progress.line(
          "Nodes replicate over mutual TLS, and the function authenticates with a token.");
    }
    run(cluster -> runOn(cluster, workload, total));
  }

  /**
   * Runs work on a cluster, and then stops the cluster.
   *
   * @param work returns the members that it started
   */
  void run(Function<Cluster, List<Member>> work) {
    RunDirectory directory = RunDirectory.create("miso-demo-");
    Cluster cluster = new Cluster(directory, options, progress);
    Thread onInterrupt = new Thread(
        () -> {
          interrupted = true;
          clear(cluster, directory);
        },
        "clear");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      List<Member> members = work.apply(cluster);
      if (options.keep()) {
        keep(cluster, members, directory);
      } else {
        clear(cluster, directory);
      }
    } catch (UserFailure e) {
      if (interrupted) {
        return; // The failure was caused by the shutdown.
      }
      progress.endLine();
      explain(cluster, directory);
      cluster.close();
      throw e;
    } finally {
      forget(onInterrupt);
    }
  }

  private List<Member> runOn(Cluster cluster, Workload workload, Stopwatch total) {
    Stopwatch watch = Stopwatch.start();
    List<Member> members = cluster.start(options.nodes());
    HttpClient http = FunctionClient.newHttpClient();
    List<FunctionClient> functions = members.stream()
        .map(m -> new FunctionClient(http, m.function(), m.http()))
        .toList();
    awaitAcquaintance(functions);
    Duration starting = watch.elapsed();
    progress.line("  all nodes know each other");

    watch = Stopwatch.start();
    int chunks = workload.chunks().size();
    new ChunkSender(functions)
        .send(workload.chunks(), done -> progress.count("chunks written:", done, chunks));
    Duration writing = watch.elapsed();
    showActors(cluster, members.get(0));

    watch = Stopwatch.start();
    requireAll(each(functions, FunctionClient::sync));
    List<Long> results = each(functions, FunctionClient::result);
    Duration convergence = watch.elapsed();

    report(members, results, workload);
    progress.line("time: starting %s, writing %s, convergence %s, in total %s"
        .formatted(
            Progress.seconds(starting),
            Progress.seconds(writing),
            Progress.seconds(convergence),
            Progress.seconds(total.elapsed())));
    requireCorrect(members, results, workload.sum());
    return members;
  }

  private void showActors(Cluster cluster, Member member) {
    Address address = Address.parse(member.grpc());
    try (NodeConnection node = cluster
        .operatorToken()
        .map(token -> new NodeConnection(address, token))
        .orElseGet(() -> new NodeConnection(address))) {
      List<String> lines = ActorLines.of(node).model().lines("    ");
      progress.line("  objects and function discovery of " + member.node() + " (status --actors):");
      lines.forEach(progress::line);
    }
  }

  /**
   * Waits until each node knows that all others run the function, because {@code sync} waits only
   * for known peers.
   */
  private void awaitAcquaintance(List<FunctionClient> functions) {
    for (FunctionClient function : functions) {
      if (!Stopwatch.await(ACQUAINTANCE_LIMIT, () -> knowsOthers(function))) {
        throw new UserFailure("the node of " + function.name() + " has not found its peers after "
            + ACQUAINTANCE_LIMIT.toSeconds() + " s");
      }
    }
  }

  private boolean knowsOthers(FunctionClient function) {
    try {
      return function.sync() == options.nodes() - 1;
    } catch (UserFailure e) {
      return false;
    }
  }

  private void requireAll(List<Long> acknowledged) {
    for (int i = 0; i < acknowledged.size(); i++) {
      if (acknowledged.get(i) != options.nodes() - 1) {
        throw new UserFailure("sync on node " + (i + 1) + " reached " + acknowledged.get(i) + " of "
            + (options.nodes() - 1) + " others");
      }
    }
  }

  private static <T> List<T> each(
      List<FunctionClient> functions, Function<FunctionClient, T> call) {
    List<Callable<T>> calls = new ArrayList<>();
    functions.forEach(function -> calls.add(() -> call.apply(function)));
    return Parallel.call(calls);
  }

  private void report(List<Member> members, List<Long> results, Workload workload) {
    Table table = new Table("NODE", "GRPC", ">RESULT", "");
    for (int i = 0; i < members.size(); i++) {
      boolean correct = results.get(i) == workload.sum();
      table.row(
          members.get(i).node(),
          members.get(i).grpc(),
          results.get(i),
          correct ? "correct" : "WRONG");
    }
    table.row("computed directly", "", workload.sum(), "");
    progress.line("");
    table.lines("  ").forEach(progress::line);
    progress.line("");
  }

  private static void requireCorrect(List<Member> members, List<Long> results, long sum) {
    for (int i = 0; i < members.size(); i++) {
      if (results.get(i) != sum) {
        throw new UserFailure("wrong result on " + members.get(i).node() + ": " + results.get(i)
            + ", computed directly " + sum);
      }
    }
  }

  private String headline(Workload workload) {
    return String.format(
        Locale.ROOT,
        "AllReduce of %,d integers in %,d chunks; function instances: %d, %s",
        workload.count(),
        workload.chunks().size(),
        options.nodes(),
        options.embedded() ? "each with an embedded node" : "each with its own daemon");
  }

  private void keep(Cluster cluster, List<Member> members, RunDirectory directory) {
    List<ChildProcess> processes = cluster.processes();
    cluster.keep();
    String object = AllReduce.FUNCTION + " " + AllReduce.COUNTER;
    progress.line("Everything keeps running. Try these commands, on any of the nodes:");
    cluster.operatorToken().ifPresent(token -> progress.line("  export MISO_TOKEN_FILE=" + token));
    String miso = "  " + Launcher.command();
    progress.line(miso + " status --node " + members.get(0).grpc());
    progress.line(
        miso + " get " + object + " --node " + members.get(members.size() - 1).grpc());
    progress.line(miso + " add " + object + " 5 --node " + members.get(0).grpc());
    progress.line(
        "Output is in " + directory.path() + ". To stop everything and delete the output, run:");
    progress.line(
        "  kill " + processes.stream().map(p -> "" + p.pid()).collect(Collectors.joining(" ")));
  }

  private static void clear(Cluster cluster, RunDirectory directory) {
    cluster.close();
    directory.remove();
  }

  /** Shows the last output of the processes that exited unexpectedly, or of all if none did. */
  private static void explain(Cluster cluster, RunDirectory directory) {
    List<ChildProcess> all = cluster.processes();
    boolean someEnded = all.stream().anyMatch(process -> !process.isAlive());
    for (ChildProcess process : all) {
      if (!someEnded || !process.isAlive()) {
        List<String> tail = process.logTail(SHOWN_LOG_LINES);
        System.err.println(process.name() + ", " + process.state()
            + (tail.isEmpty() ? ", no output" : ", last output:"));
        tail.forEach(line -> System.err.println("  " + line));
      }
    }
    System.err.println("All output is in " + directory.path());
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // After Ctrl-C, the hook is already running.
    }
  }
}
