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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves that a crash, a network fault or a disk fault interrupts at a random step, while every node tries to hand out ids. */
final class PrimaryFaultsSimTest {
  private static final int NODES = 3;
  private static final int CASES = Effort.of("miso.cases", 6, 30);
  private static final List<CrdtKey> COUNTERS = List.of(
      new CrdtKey(ObjectKey.defaultOf("jobs"), "ids", CrdtType.PNCOUNTER),
      new CrdtKey(new ObjectKey("jobs", "invoices"), "ids", CrdtType.PNCOUNTER),
      new CrdtKey(new ObjectKey("jobs", "orders"), "ids", CrdtType.GCOUNTER));

  /** A move takes about ten one-way delays. */
  private static final Duration DELAY = Duration.ofMillis(5);

  private static final int MAX_DELAYS_BEFORE_FAULT = 20;

  /** Each of these interrupts one move of every run. */
  private enum Fault {
    PARTITION,
    ONE_WAY_PARTITION,
    BROKEN_STREAM,
    PRIMARY_CRASHES,
    SUCCESSOR_CRASHES,
    PRIMARY_CRASHES_IN_A_PARTITION,
    SUCCESSOR_CRASHES_IN_A_PARTITION,
    PRIMARY_DISK_FULL,
    SUCCESSOR_DISK_FULL,
    PRIMARY_CRASHES_WITH_A_FULL_DISK,
    SUCCESSOR_CRASHES_WITH_A_FULL_DISK,
    THIRD_NODE_LOSES_ITS_DISK
  }

  private final Map<CrdtKey, List<Long>> ids = new HashMap<>();
  private final Map<CrdtKey, Long> highest = new HashMap<>();
  private final List<Long> staleIds = new ArrayList<>();

  static LongStream seeds() {
    return SeededCases.seeds(CASES);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void atMostOneNodeServes_andNoIdIsHandedOutTwice(long seed) {
    Random random = new Random(seed);
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster =
            PrimaryClusterSimTest.cluster(NODES, seed, List.of("jobs=node-0"))) {
      cluster
          .nodes()
          .forEach(from -> cluster.nodes().forEach(to -> cluster.network().delay(from, to, DELAY)));
      for (Fault fault : faults) {
        int primary = awaitPrimary(cluster);
        int successor = (primary + 1 + random.nextInt(NODES - 1)) % NODES;
        var unused = PrimaryClusterSimTest.request(
            cluster, random.nextInt(NODES), "node-" + successor, false);
        run(cluster, random.nextInt(MAX_DELAYS_BEFORE_FAULT), DELAY);
        interrupt(cluster, fault, primary, successor);
        run(cluster, MAX_DELAYS_BEFORE_FAULT, DELAY);
        run(cluster, random.nextInt(MAX_DELAYS_BEFORE_FAULT), Duration.ofSeconds(1));
        cluster.network().heal();
        cluster.disk(primary).full(false);
        cluster.disk(successor).full(false);
      }
      replaceDiskOfPrimary(cluster);

      assertThat(ids).containsOnlyKeys(COUNTERS);
      assertThat(staleIds)
          .as("ids below one that was issued before their request")
          .isEmpty();
      ids.forEach((counter, issued) -> assertThat(issued)
          .as("%s after %s", counter, faults)
          .hasSizeGreaterThan(faults.size())
          .doesNotHaveDuplicates());
      assertThat(log.about("ERROR"))
          .isNotEmpty()
          .allMatch(line -> line.contains("cannot write to its disk"));
    }
  }

  private void interrupt(SimulatedCluster cluster, Fault fault, int primary, int successor) {
    SimulatedNode from = cluster.node(primary);
    SimulatedNode to = cluster.node(successor);
    int third = NODES - primary - successor;
    switch (fault) {
      case PARTITION -> cluster.network().partition(from, to);
      case ONE_WAY_PARTITION -> cluster.network().partitionOneWay(to, from);
      case BROKEN_STREAM -> cluster.network().breakStreams(from, to);
      case PRIMARY_CRASHES -> restart(cluster, primary);
      case SUCCESSOR_CRASHES -> restart(cluster, successor);
      case PRIMARY_CRASHES_IN_A_PARTITION, SUCCESSOR_CRASHES_IN_A_PARTITION -> {
        // The third node may not know of the move, and is the only one that the primary can ask.
        cluster.network().partition(from, to);
        cluster.network().partition(to, cluster.node(third));
        restart(cluster, fault == Fault.PRIMARY_CRASHES_IN_A_PARTITION ? primary : successor);
      }
      case PRIMARY_DISK_FULL -> cluster.disk(primary).full(true);
      case SUCCESSOR_DISK_FULL -> cluster.disk(successor).full(true);
      case PRIMARY_CRASHES_WITH_A_FULL_DISK -> crashWithFullDisk(cluster, primary);
      case SUCCESSOR_CRASHES_WITH_A_FULL_DISK -> crashWithFullDisk(cluster, successor);
      case THIRD_NODE_LOSES_ITS_DISK -> replaceDisk(cluster, third);
    }
  }

  /** The node loses the steps of the move that it could not save. */
  private void crashWithFullDisk(SimulatedCluster cluster, int node) {
    cluster.disk(node).full(true);
    run(cluster, MAX_DELAYS_BEFORE_FAULT, DELAY);
    cluster.crash(node);
    cluster.disk(node).full(false);
    cluster.restart(node);
  }

  /** A lost disk takes the unreplicated writes with it, so the clients pause first. */
  private void replaceDiskOfPrimary(SimulatedCluster cluster) {
    cluster.advance(Duration.ofMinutes(1));
    int primary = awaitPrimary(cluster);
    cluster.advance(Duration.ofSeconds(10));
    replaceDisk(cluster, primary);
    int before = issued();
    run(cluster, MAX_DELAYS_BEFORE_FAULT, DELAY);
    awaitPrimary(cluster);
    cluster.awaitTrue("the primary hands out ids again", () -> issued() > before);
  }

  private int issued() {
    return ids.values().stream().mapToInt(List::size).sum();
  }

  private static void replaceDisk(SimulatedCluster cluster, int node) {
    cluster.crash(node);
    cluster.replaceDisk(node);
    cluster.restart(node);
  }

  private static void restart(SimulatedCluster cluster, int node) {
    cluster.crash(node);
    cluster.restart(node);
  }

  private void run(SimulatedCluster cluster, int steps, Duration step) {
    for (int i = 0; i < steps; i++) {
      assertThat(cluster.nodes().stream().filter(PrimaryFaultsSimTest::serves)).hasSizeLessThan(2);
      for (SimulatedNode node : cluster.nodes()) {
        COUNTERS.forEach(counter -> requestId(node, counter));
      }
      cluster.advance(step);
    }
  }

  private void requestId(SimulatedNode node, CrdtKey counter) {
    long floor = highest.getOrDefault(counter, 0L);
    node.operations().add(counter, 1).thenAccept(result -> {
      if (result instanceof StepResult.Count id) {
        ids.computeIfAbsent(counter, same -> new ArrayList<>()).add(id.value());
        highest.merge(counter, id.value(), Math::max);
        if (id.value() <= floor) {
          staleIds.add(id.value());
        }
      }
    });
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
