package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.storage.MemoryDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Redis clients write through all nodes, while the primary or its standby fails at a random step, also during a move. No operator repairs anything. */
final class FailoverFaultsSimTest {
  private static final int CASES = Effort.of("miso.cases", 1, 20);
  private static final Duration DELAY = Duration.ofMillis(5);
  private static final int STEPS = 12;

  /** Commands that replace, change, expire and delete values of each family. */
  private static final List<String> CHURN = List.of(
      "SET k%d v%d",
      "SET k%d %d PX 700",
      "DEL k%d k%d",
      "HSET k%d f%d " + "x".repeat(200),
      "HPEXPIRE k%d 900 FIELDS 1 f%d",
      "ZINCRBY k%d 1 m%d",
      "SADD k%d m%d",
      "XADD k%d * f %d",
      "INCRBY k%d %d",
      "RENAME k%d k%d",
      "PEXPIRE k%d 5%d0");

  private enum Fault {
    KILL,
    LOST_DISK,
    RESTORED_DISK,
    FREEZE,
    FULL_DISK,
    ISOLATION,
    ONE_WAY_PARTITION,
    BROKEN_STREAM,
    POWER_CUT
  }

  static LongStream seeds() {
    return SeededCases.seeds(CASES);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void writesResume_noAcknowledgedOneIsLost_andAllCopiesAreEqual(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    try (FailoverCluster nodes = new FailoverCluster(
        seed, index -> Map.of("miso.functions.idle-after", index == 0 ? "1 ms" : "1 minute"))) {
      Run run = new Run(nodes, random);
      faults.forEach(run::survive);
      run.check();
    }
  }

  private static final class Run {
    private final FailoverCluster nodes;
    private final SimulatedCluster cluster;
    private final Random random;
    private final Map<Integer, Producer> connected = new TreeMap<>();
    private final List<Producer> producers = new ArrayList<>();

    Run(FailoverCluster nodes, Random random) {
      this.nodes = nodes;
      this.cluster = nodes.cluster;
      this.random = random;
      cluster
          .nodes()
          .forEach(from -> cluster.nodes().forEach(to -> cluster.network().delay(from, to, DELAY)));
    }

    void survive(Fault fault) {
      int primary = nodes.awaitCopies(2);
      int standby = nodes.standby();
      int victim = random.nextInt(3) == 0 ? standby : primary;
      int third = FailoverCluster.NODES - primary - standby;
      MemoryDisk backup = cluster.disk(victim).copied();
      produce(STEPS, DELAY, -1);
      if (random.nextInt(3) == 0) {
        var unused = nodes.setPrimary(third, "node-" + standby, false);
      }
      produce(random.nextInt(STEPS), DELAY, -1);
      Runnable repair = inject(fault, victim, primary + standby - victim, backup);
      produce(STEPS, Duration.ofSeconds(1), fault == Fault.FREEZE ? victim : -1);
      assertThat(nodes.call(third, "INCR probe"))
          .as("a write during %s of node %d", fault, victim)
          .startsWith(":");
      repair.run();
      produce(STEPS, DELAY.multipliedBy(random.nextInt(40)), -1);
      producers.forEach(Producer::endTransaction);
      nodes.pass(Duration.ofSeconds(15));
      nodes.awaitCopies(2);
      assertThat(producers)
          .as("clients that have all replies after %s", fault)
          .allMatch(Producer::receive);
      assertEqualCopies(fault);
    }

    /** Returns the end of the fault. */
    private Runnable inject(Fault fault, int victim, int partner, MemoryDisk backup) {
      switch (fault) {
        case KILL, LOST_DISK, RESTORED_DISK -> {
          nodes.kill(victim);
          backup.markRestored();
          if (fault != Fault.KILL) {
            cluster.replaceDisk(victim, fault == Fault.LOST_DISK ? new MemoryDisk() : backup);
          }
          return () -> nodes.start(victim);
        }
        case FREEZE -> {
          cluster.pause(victim);
          return () -> cluster.resume(victim);
        }
        case FULL_DISK -> {
          cluster.disk(victim).full(true);
          return () -> cluster.disk(victim).full(false);
        }
        case ISOLATION -> cluster.network().isolate(cluster.node(victim));
        case ONE_WAY_PARTITION ->
          cluster.network().partitionOneWay(cluster.node(victim), cluster.node(partner));
        case BROKEN_STREAM ->
          cluster.network().breakStreams(cluster.node(victim), cluster.node(partner));
        case POWER_CUT -> {
          IntStream.range(0, FailoverCluster.NODES).forEach(nodes::kill);
          IntStream.range(0, FailoverCluster.NODES).forEach(nodes::start);
        }
      }
      return cluster.network()::heal;
    }

    private void produce(int steps, Duration pause, int frozen) {
      for (int step = 0; step < steps; step++) {
        for (int node = 0; node < FailoverCluster.NODES; node++) {
          if (nodes.isRunning(node) && node != frozen) {
            Producer producer = producerOn(node);
            producer.sendUnchecked(String.format(
                CHURN.get(random.nextInt(CHURN.size())), random.nextInt(20), random.nextInt(20)));
            producer.step(random);
          }
        }
        nodes.pass(pause);
      }
    }

    private Producer producerOn(int node) {
      Producer producer = connected.get(node);
      if (producer == null || producer.isClosed()) {
        producer = new Producer("client" + producers.size(), nodes.connect(node));
        connected.put(node, producer);
        producers.add(producer);
      }
      return producer;
    }

    /** The primary may just be dropping tombstones, so the comparison gets a second chance. */
    private void assertEqualCopies(Fault fault) {
      if (!nodes.stored(0).equals(nodes.stored(1)) || !nodes.stored(0).equals(nodes.stored(2))) {
        nodes.pass(Duration.ofMillis(400));
      }
      assertThat(nodes.stored(0))
          .as("copies after %s", fault)
          .isNotEmpty()
          .isEqualTo(nodes.stored(1))
          .isEqualTo(nodes.stored(2));
    }

    void check() {
      SimulatedSocket reader = nodes.connect(0);
      reader.send("SELECT 1");
      reader.send("LRANGE queue 0 -1");
      nodes.pass(Duration.ofSeconds(1));
      List<String> queue = reader.takeReplies().stream().skip(1).toList();
      assertThat(queue).hasSizeGreaterThan(Fault.values().length * STEPS);
      assertThat(nodes.status(0).getLastFailoverMs()).isPositive();
      assertThat(producers)
          .as("a client that met a fault")
          .anyMatch(each -> each.unacknowledged() > 0);
      producers.forEach(producer -> producer.check(queue));
    }
  }
}
