package io.miso.bench.scaling;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.MisoNode;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;

/**
 * Measures what a received change costs a daemon in a cluster of 3 and of 10 nodes. The other nodes run in this process, and together write to random
 * counters at the same rate in both clusters.
 */
public final class ReceiverBenchmark {
  private static final int KEYS = 100_000;
  private static final int CHANGES_PER_SECOND = 3_000;
  private static final int CHANGES_PER_TURN = 3 * CHANGES_PER_SECOND;
  private static final int CHECKED_KEYS = 1_000;
  private static final Duration LAST_INTERVAL = Duration.ofMillis(300);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The daemon's CPU time and the bytes of all frames to it, per change. */
  private record Turn(double cpuMicros, double bytes) {}

  private final List<MisoNode> peers = new ArrayList<>();
  private final List<StatefulObject> writers = new ArrayList<>();
  private final MeasuredProcess daemon;
  private final StatefulObject received;
  private final Random random = new Random(1);
  private final int[] sums = new int[KEYS];

  /** The nodes end with the process. */
  private ReceiverBenchmark(int size) throws Exception {
    while (peers.size() < size - 1) {
      LocalNodes.joinInOneSystem(peers, Map.of());
      writers.add(EmbeddedMiso.of(peers.get(peers.size() - 1), "bench").statefulObject());
    }
    Daemon receiver = new Daemon()
        .named("receiver")
        .set("MISO_SEEDS", Daemon.LOOPBACK + ":" + peers.get(0).port())
        .start();
    daemon = receiver.process();
    received = receiver.connect().statefulObject();
    received.registerServerlessFunction();
    writers.forEach(StatefulObject::registerServerlessFunction);
    for (StatefulObject writer : writers) {
      Wait.until(
          "all nodes know each other",
          Duration.ofMillis(100),
          () -> writer.sync(PATIENCE).acknowledged().size() == size - 1);
    }
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(Set.of("--rounds", "--warmup"), args);
      int rounds = report.setting("rounds", arguments.number("--rounds", 1, 11));
      int warmup = report.setting("warm-up rounds", arguments.number("--warmup", 0, 15));
      ReceiverBenchmark small = new ReceiverBenchmark(3);
      ReceiverBenchmark large = new ReceiverBenchmark(10);
      Turns<Integer, Turn> turns = new Turns<Integer, Turn>()
          .add(3, small::turn)
          .add(10, large::turn)
          .run(report, warmup, rounds);
      small.check();
      large.check();
      Map<String, ToDoubleFunction<Turn>> columns = new LinkedHashMap<>();
      columns.put("CPU per received change, µs", Turn::cpuMicros);
      columns.put("bytes per received change", Turn::bytes);
      turns.table(report, "received", "nodes", columns);
      report.atMost(
          "a node's CPU time per received change, many keys: 10 nodes / 3 nodes",
          turns.ratio(10, 3, Turn::cpuMicros),
          1.3);
    });
  }

  private Turn turn() throws Exception {
    Duration cpu = daemon.cpu();
    long bytes = bytesToDaemon();
    CompletableFuture<?>[] writes = new CompletableFuture<?>[CHANGES_PER_TURN];
    long began = System.nanoTime();
    for (int i = 0; i < writes.length; i++) {
      LockSupport.parkNanos(
          began + TimeUnit.SECONDS.toNanos(i) / CHANGES_PER_SECOND - System.nanoTime());
      int key = random.nextInt(KEYS);
      sums[key]++;
      writes[i] =
          writers.get(i % writers.size()).getPNCounter("n" + key).addAsync(1).toCompletableFuture();
    }
    CompletableFuture.allOf(writes).join();
    // A sync would send changes a second time, so the turn waits for the replication interval.
    LockSupport.parkNanos(LAST_INTERVAL.toNanos());
    Wait.until(
        "all batches are acknowledged",
        Duration.ofMillis(20),
        () -> peers.stream()
            .flatMap(peer -> statusOfPeers(peer).stream())
            .allMatch(status -> status.getUnacknowledged() == 0));
    return new Turn(
        daemon.cpu().minus(cpu).toNanos() / 1e3 / CHANGES_PER_TURN,
        (double) (bytesToDaemon() - bytes) / CHANGES_PER_TURN);
  }

  private long bytesToDaemon() {
    return peers.stream()
        .flatMap(peer -> statusOfPeers(peer).stream())
        .filter(status -> status.getNode().getName().equals("receiver"))
        .mapToLong(PeerStatus::getFrameBytesSent)
        .sum();
  }

  private static List<PeerStatus> statusOfPeers(MisoNode node) {
    return node.operations().status().toCompletableFuture().join().getPeersList();
  }

  private void check() {
    writers.forEach(writer -> writer.sync(PATIENCE));
    long sum = 0;
    for (int key = 0; key < CHECKED_KEYS; key++) {
      sum += received.getPNCounter("n" + key).getValue();
    }
    Report.require("the daemon", sum, Arrays.stream(sums, 0, CHECKED_KEYS).sum());
  }
}
