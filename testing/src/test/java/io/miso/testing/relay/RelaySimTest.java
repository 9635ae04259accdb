package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.primary.Route;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Redis clients write through all nodes, while faults interrupt the moves of their primary. */
final class RelaySimTest {
  private static final int NODES = 3;
  private static final String FUNCTION = "redis";
  private static final int CASES = Effort.of("miso.cases", 2, 30);

  /** A move takes about ten one-way delays. */
  private static final Duration DELAY = Duration.ofMillis(5);

  private static final int STEPS = 20;

  /** Each of these interrupts one move of every run. */
  private enum Fault {
    NONE,
    PARTITION,
    ONE_WAY_PARTITION,
    BROKEN_STREAM,
    PRIMARY_CRASHES,
    SUCCESSOR_CRASHES,
    THIRD_NODE_CRASHES,
    PRIMARY_DISK_FULL,
    SUCCESSOR_DISK_FULL
  }

  static LongStream seeds() {
    return SeededCases.seeds(CASES);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void acknowledgedCommandsRunOnceAndInOrder_andRefusedOnesNever(long seed) {
    Random random = new Random(seed);
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    try (SimulatedCluster cluster = SimulatedCluster.of(
        NODES,
        seed,
        Map.of(
            "miso.storage.mode",
            "sync",
            "miso.storage.directory",
            "unused",
            "miso.redis.port",
            0,
            "miso.functions.primaries",
            List.of(FUNCTION + "=node-0")))) {
      Run run = new Run(cluster, random);
      faults.forEach(run::move);
      run.check();
    }
  }

  private static final class Run {
    private final SimulatedCluster cluster;
    private final Random random;
    private final List<SimulatedPort> ports = new ArrayList<>();
    private final Map<Integer, Producer> connected = new TreeMap<>();
    private final List<Producer> producers = new ArrayList<>();

    Run(SimulatedCluster cluster, Random random) {
      this.cluster = cluster;
      this.random = random;
      for (SimulatedNode node : cluster.nodes()) {
        ports.add(cluster.call(() -> new SimulatedPort(node)));
        cluster.nodes().forEach(to -> cluster.network().delay(node, to, DELAY));
      }
    }

    void move(Fault fault) {
      int primary = settle();
      int successor = (primary + 1 + random.nextInt(NODES - 1)) % NODES;
      int before = unacknowledged();
      produce(2, DELAY);
      var unused = cluster
          .node(random.nextInt(NODES))
          .operations()
          .setPrimary(SetPrimaryRequest.newBuilder()
              .setFunction(FUNCTION)
              .setNode(cluster.node(successor).name())
              .setTimeoutMs(10_000)
              .build());
      produce(random.nextInt(STEPS), DELAY);
      inject(fault, primary, successor);
      produce(STEPS, DELAY);
      produce(random.nextInt(STEPS), Duration.ofSeconds(1));
      cluster.network().heal();
      cluster.disk(primary).full(false);
      cluster.disk(successor).full(false);
      if (fault == Fault.NONE) {
        assertThat(settle()).isEqualTo(successor);
        assertThat(unacknowledged()).as("failures in a move without a fault").isEqualTo(before);
      }
    }

    private void inject(Fault fault, int primary, int successor) {
      SimulatedNode from = cluster.node(primary);
      SimulatedNode to = cluster.node(successor);
      switch (fault) {
        case NONE -> {}
        case PARTITION -> cluster.network().partition(from, to);
        case ONE_WAY_PARTITION -> cluster.network().partitionOneWay(from, to);
        case BROKEN_STREAM -> cluster.network().breakStreams(from, to);
        case PRIMARY_CRASHES -> restart(primary);
        case SUCCESSOR_CRASHES -> restart(successor);
        case THIRD_NODE_CRASHES -> restart(NODES - primary - successor);
        case PRIMARY_DISK_FULL -> cluster.disk(primary).full(true);
        case SUCCESSOR_DISK_FULL -> cluster.disk(successor).full(true);
      }
    }

    private void restart(int index) {
      ports.get(index).kill();
      cluster.crash(index);
      SimulatedNode node = cluster.restart(index);
      ports.set(index, cluster.call(() -> new SimulatedPort(node)));
    }

    private void produce(int steps, Duration pause) {
      for (int step = 0; step < steps; step++) {
        for (int node = 0; node < NODES; node++) {
          producerOn(node).step(random);
        }
        advance(pause);
      }
    }

    private Producer producerOn(int node) {
      Producer producer = connected.get(node);
      if (producer == null || producer.isClosed()) {
        producer =
            new Producer("client" + producers.size(), cluster.call(ports.get(node)::connect));
        connected.put(node, producer);
        producers.add(producer);
      }
      return producer;
    }

    /** Waits until the nodes have reconnected and all replies have arrived. Returns the primary. */
    private int settle() {
      producers.forEach(Producer::endTransaction);
      advance(Duration.ofSeconds(30));
      assertThat(producers).as("clients that have all replies").allMatch(Producer::receive);
      assertThat(serving()).hasSize(1);
      return cluster.nodes().indexOf(serving().get(0));
    }

    private void advance(Duration duration) {
      assertThat(cluster.advanceUntil(duration, () -> serving().size() > 1))
          .as("two primaries")
          .isFalse();
    }

    private List<SimulatedNode> serving() {
      return cluster.nodes().stream()
          .filter(node -> node.route(FUNCTION).kind() == Route.Kind.SERVING)
          .toList();
    }

    private int unacknowledged() {
      return producers.stream().mapToInt(Producer::unacknowledged).sum();
    }

    void check() {
      SimulatedSocket reader = cluster.call(ports.get((settle() + 1) % NODES)::connect);
      reader.send("SELECT 1");
      reader.send("LRANGE queue 0 -1");
      advance(Duration.ofSeconds(1));
      List<String> queue = reader.takeReplies().stream().skip(1).toList();

      assertThat(queue).hasSizeGreaterThan(NODES * STEPS);
      assertThat(unacknowledged()).as("jobs that met a fault").isPositive();
      producers.forEach(producer -> producer.check(queue));
    }
  }
}
