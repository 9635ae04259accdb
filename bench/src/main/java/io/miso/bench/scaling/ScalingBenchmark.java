package io.miso.bench.scaling;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Clusters of growing size, all nodes in this process with real connections over loopback: how long they take to form and to converge, and
 * what they cost when nothing happens. Bytes are those of the loopback interface, headers of TCP and IP included; nothing else may use it.
 */
public final class ScalingBenchmark {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
  /** Of the network namespace of this process. */
  private static final Path INTERFACES = Path.of("/proc/net/dev");

  /** Columns after the name; what came in stands in the first eight. */
  private static final int SENT = 8;

  private static final Pattern SPACES = Pattern.compile(" +");

  private static final long REST_SECONDS = 30;

  private ScalingBenchmark() {}

  /**
   * Runs it.
   *
   * @param args the sizes, smallest first; 5, 10 and 20 where there are none
   */
  public static void main(String[] args) {
    Report.of(report -> {
      Table table = report.table(
          "nodes",
          "time to form and converge, s",
          "convergence after a write on each node, ms",
          "idle traffic per node, bytes/s",
          "per peer and direction, bytes/s",
          "idle CPU per node, %");
      Plot plot = report.plot("rest", new Plot("Idle traffic per node, bytes/s", "nodes"));
      for (int size : report.setting("sizes", Arguments.sizes(2, List.of(5, 10, 20), args))) {
        report.progress(size + " nodes");
        measure(size, table, plot);
      }
    });
  }

  private static void measure(int size, Table table, Plot plot) throws Exception {
    List<MisoNode> nodes = new ArrayList<>();
    try {
      long began = System.nanoTime();
      while (nodes.size() < size) {
        LocalNodes.join(nodes);
      }
      for (MisoNode node : nodes) {
        add(node);
      }
      await(() -> allReach(nodes, size - 1) && allShow(nodes, size));
      double formed = (System.nanoTime() - began) / 1e9;

      long wrote = System.nanoTime();
      for (MisoNode node : nodes) {
        add(node);
      }
      await(() -> allShow(nodes, 2L * size));
      double converged = (System.nanoTime() - wrote) / 1e6;

      TimeUnit.SECONDS.sleep(5);
      long bytes = sent();
      long cpu = LocalNodes.processorNanos();
      TimeUnit.SECONDS.sleep(REST_SECONDS);
      double perNode = (double) (sent() - bytes) / REST_SECONDS / size;
      double percent = (LocalNodes.processorNanos() - cpu) / 1e7 / REST_SECONDS / size;
      plot.add("bytes", Table.text(size), perNode);
      table.row(size, formed, converged, perNode, perNode / (size - 1), percent);
    } finally {
      nodes.parallelStream().forEach(MisoNode::close);
    }
  }

  private static void add(MisoNode node) throws Exception {
    if (!(node.operations()
            .update(COUNTER, new Update.CounterAdd(1))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS)
        instanceof Outcome.Done)) {
      throw new IllegalStateException("an addition was refused");
    }
  }

  private static boolean allShow(List<MisoNode> nodes, long value) throws Exception {
    for (MisoNode node : nodes) {
      Outcome outcome =
          node.operations().read(COUNTER).toCompletableFuture().get(60, TimeUnit.SECONDS);
      if (((PNCounter) ((Outcome.Done) outcome).state()).value() != value) {
        return false;
      }
    }
    return true;
  }

  private static boolean allReach(List<MisoNode> nodes, int peers) throws Exception {
    for (MisoNode node : nodes) {
      long reachable = node
          .operations()
          .status()
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS)
          .getPeersList()
          .stream()
          .map(PeerStatus::getReachability)
          .filter(Reachability.REACHABLE::equals)
          .count();
      if (reachable != peers) {
        return false;
      }
    }
    return true;
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    Wait.until("all nodes agree", Duration.ofMillis(20), condition);
  }

  private static long sent() throws IOException {
    for (String line : Files.readAllLines(INTERFACES)) {
      String[] nameAndCounters = line.strip().split(":", 2);
      if (nameAndCounters[0].equals("lo")) {
        return SPACES
            .splitAsStream(nameAndCounters[1].strip())
            .skip(SENT)
            .mapToLong(Long::parseLong)
            .findFirst()
            .orElseThrow();
      }
    }
    throw new IllegalStateException("no loopback interface in " + INTERFACES);
  }
}
