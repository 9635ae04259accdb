package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.primary.Route;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves that a crash, a partition or a broken stream interrupts at a random step, while every node tries to hand out ids. */
final class PrimaryFaultsSimTest {
  private static final int NODES = 3;
  private static final int MOVES = 12;
  private static final CrdtKey IDS =
      new CrdtKey(ObjectKey.defaultOf("jobs"), "ids", CrdtType.PNCOUNTER);

  /** A move takes about ten one-way delays. */
  private static final Duration DELAY = Duration.ofMillis(5);

  private static final int MAX_DELAYS_BEFORE_FAULT = 20;

  private final List<Long> ids = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("miso.cases", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void atMostOneNodeServes_andNoIdIsHandedOutTwice(long seed) {
    Random random = new Random(seed);
    try (SimulatedCluster cluster =
        PrimaryClusterSimTest.cluster(NODES, seed, List.of("jobs=node-0"))) {
      cluster
          .nodes()
          .forEach(from -> cluster.nodes().forEach(to -> cluster.network().delay(from, to, DELAY)));
      for (int move = 0; move < MOVES; move++) {
        int primary = awaitPrimary(cluster);
        int successor = (primary + 1 + random.nextInt(NODES - 1)) % NODES;
        var unused = PrimaryClusterSimTest.request(
            cluster, random.nextInt(NODES), "node-" + successor, false);
        run(cluster, random.nextInt(MAX_DELAYS_BEFORE_FAULT), DELAY);
        interrupt(cluster, random, primary, successor);
        run(cluster, MAX_DELAYS_BEFORE_FAULT, DELAY);
        run(cluster, random.nextInt(MAX_DELAYS_BEFORE_FAULT), Duration.ofSeconds(1));
        cluster.network().heal();
      }
      awaitPrimary(cluster);
      assertThat(ids).hasSizeGreaterThan(MOVES).isSorted().doesNotHaveDuplicates();
    }
  }

  private static void interrupt(
      SimulatedCluster cluster, Random random, int primary, int successor) {
    SimulatedNode from = cluster.node(primary);
    SimulatedNode to = cluster.node(successor);
    int victim = random.nextBoolean() ? primary : successor;
    switch (random.nextInt(5)) {
      case 0 -> cluster.network().partition(from, to);
      case 1 -> cluster.network().partitionOneWay(to, from);
      case 2 -> cluster.network().breakStreams(from, to);
      case 3 -> restart(cluster, victim);
      default -> {
        // The third node may not know of the move, and is the only one that the victim can ask.
        cluster.network().partition(from, to);
        cluster.network().partition(to, cluster.node(NODES - primary - successor));
        restart(cluster, victim);
      }
    }
  }

  private static void restart(SimulatedCluster cluster, int node) {
    cluster.crash(node);
    cluster.restart(node);
  }

  private void run(SimulatedCluster cluster, int steps, Duration step) {
    for (int i = 0; i < steps; i++) {
      assertThat(cluster.nodes().stream().filter(PrimaryFaultsSimTest::serves)).hasSizeLessThan(2);
      for (SimulatedNode node : cluster.nodes()) {
        node.operations().add(IDS, 1).thenAccept(result -> {
          if (result instanceof StepResult.Count id) {
            ids.add(id.value());
          }
        });
      }
      cluster.advance(step);
    }
  }

  private static boolean serves(SimulatedNode node) {
    return node.route("jobs").kind() == Route.Kind.SERVING;
  }

  /** Waits until one node serves and the others relay to it, and returns its index. */
  private int awaitPrimary(SimulatedCluster cluster) {
    cluster.awaitTrue(
        "one node serves",
        () ->
            cluster.nodes().stream().allMatch(node -> node.route("jobs").fault().isEmpty())
                && cluster.nodes().stream().anyMatch(PrimaryFaultsSimTest::serves));
    run(cluster, 2, DELAY);
    return Integer.parseInt(
        cluster.node(0).route("jobs").assignment().name().substring("node-".length()));
  }
}
