package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.FeedItem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of a function with failover stop in an orderly way, and return. */
final class PlannedWorkSimTest {
  private static final int LARGE_WRITES = 30;
  private static final Map<String, ?> ALONE =
      Map.of("miso.failover.witness", "node-2", "miso.failover.serve-alone", true);

  private final List<FailoverMessage> messages = new CopyOnWriteArrayList<>();

  @Test
  void nodeThatIsBehind_getsTheCommitsFromDisk_alsoAfterACrashHalfway() {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> Map.of())) {
      int primary = nodes.awaitCopies(2);
      int standby = nodes.standby();
      int third = FailoverCluster.NODES - primary - standby;
      nodes.call(primary, "MSET kept 1 deleted 2");
      nodes.pass(Duration.ofSeconds(1));
      stop(nodes, third);
      nodes.call(primary, "DEL deleted");
      writeLargeValues(nodes, primary);
      nodes.await(
          "the tombstone's collection", () -> nodes.stored(standby).size() == 1 + LARGE_WRITES);
      // Afterwards, no node has the commits in memory.
      List.of(primary, standby).forEach(nodes::kill);
      List.of(primary, standby).forEach(nodes::start);
      int source = nodes.awaitCopies(1);
      long bytesWithLog = nodes.cluster.disk(source).bytes();
      recordMessages(nodes);

      startSlowly(nodes, third, source);
      nodes.await("the first commits", () -> nodes.stored(third).size() > 2);
      assertThat(nodes.stored(third)).hasSizeLessThan(LARGE_WRITES);
      nodes.restart(third, Map.of());
      nodes.awaitCopies(2);
      nodes.pass(Duration.ofSeconds(10));

      assertThat(nodes.stored(third)).isEqualTo(nodes.stored(source));
      assertThat(itemKinds()).containsOnly(FeedItem.Kind.COMMIT);
      assertThat(nodes.cluster.disk(source).bytes()).isLessThan(bytesWithLog * 2 / 3);
    }
  }

  @Test
  void divergedCopy_isReplaced_althoughTheLogHasItsSequenceNumber() {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> Map.of())) {
      int old = nodes.awaitCopies(2);
      nodes.cluster.network().isolate(nodes.cluster.node(old));
      nodes.connect(old).send("SET unacknowledged 1");
      nodes.await("the local commit", () -> !nodes.stored(old).isEmpty());
      nodes.kill(old);
      nodes.cluster.network().heal();
      int primary = nodes.awaitCopies(1);
      IntStream.range(0, 3).forEach(write -> nodes.call(primary, "INCR ids"));
      List<Integer> survivors = List.of(primary, nodes.standby());
      survivors.forEach(nodes::kill);
      survivors.forEach(nodes::start);
      nodes.awaitCopies(1);

      nodes.start(old);
      nodes.awaitCopies(2);

      assertThat(nodes.stored(old)).hasSize(1).isEqualTo(nodes.stored(primary));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stop_waitsForTheCopyOfAPeer_andTheRolesAlwaysListAStandby(boolean ofPrimary) {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> Map.of())) {
      int primary = nodes.awaitCopies(2);
      int stopping = ofPrimary ? primary : nodes.standby();
      int third = startCopy(nodes, primary);
      recordMessages(nodes);

      Future<?> left = leave(nodes, stopping);
      nodes.pass(Duration.ofSeconds(1));
      assertThat(nodes.call(stopping, "INCR ids")).isEqualTo(":1");
      assertThat(left).isNotDone();
      nodes.await("the stop", left::isDone);
      nodes.kill(stopping);

      assertThat(nodes.standby()).isEqualTo(third);
      assertThat(nodes.call(third, "INCR ids")).isEqualTo(":2");
      assertThat(messages).isNotEmpty().allMatch(message -> message.getRoles().hasStandby());
    }
  }

  @Test
  void stop_continuesIfTheCopyingPeerStopsToo() {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> Map.of())) {
      int third = startCopy(nodes, nodes.awaitCopies(2));
      Future<?> left = leave(nodes, nodes.standby());

      stop(nodes, third);
      nodes.pass(Duration.ofSeconds(3));

      assertThat(left).isDone();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "restart", "write"})
  void stoppedStandby_takesOver_unlessItHasMissedAWrite(String event) {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> ALONE)) {
      int primary = nodes.awaitCopies(1);
      int standby = nodes.standby();
      nodes.call(primary, "INCR ids");
      stop(nodes, standby);
      nodes.awaitCopies(0);
      switch (event) {
        case "read" -> assertThat(nodes.call(primary, "GET ids")).isEqualTo("1");
        case "write" -> assertThat(nodes.call(primary, "INCR ids")).isEqualTo(":2");
        default -> nodes.restart(primary, ALONE);
      }
      nodes.awaitCopies(0);
      stop(nodes, primary);

      nodes.start(standby);
      nodes.pass(Duration.ofSeconds(20));

      assertThat(nodes.call(standby, "GET ids"))
          .matches(event.equals("write") ? "-LOADING .*" : "1");
    }
  }

  @Test
  void isolatedPrimaryThatMayServeAlone_answersNoRead() {
    try (FailoverCluster nodes = new FailoverCluster(1, index -> ALONE)) {
      int primary = nodes.awaitCopies(1);
      nodes.call(primary, "INCR ids");
      stop(nodes, nodes.standby());
      assertThat(nodes.call(nodes.awaitCopies(0), "GET ids")).isEqualTo("1");

      nodes.cluster.network().isolate(nodes.cluster.node(primary));

      assertThat(nodes.call(primary, "GET ids")).isEmpty();
    }
  }

  @Test
  void primariesAreSpread_atFirstAndAfterARollingRestart() {
    Map<String, ?> settings =
        Map.of("miso.failover.functions", List.of("a", "b", "c", "d", "e", "f"));
    try (FailoverCluster nodes = new FailoverCluster(1, index -> settings)) {
      nodes.awaitCopies(2);
      nodes.pass(Duration.ofSeconds(5));
      assertThat(primariesByNode(nodes).values()).containsExactly(2L, 2L, 2L);

      for (int node = 0; node < FailoverCluster.NODES; node++) {
        stop(nodes, node);
        nodes.start(node);
        nodes.pass(Duration.ofSeconds(8));
      }

      assertThat(primariesByNode(nodes).values()).containsExactly(3L, 3L);
    }
  }

  private static Map<String, Long> primariesByNode(FailoverCluster nodes) {
    return nodes.cluster.node(0).databaseHost().primaries().status().stream()
        .collect(Collectors.groupingBy(PrimaryStatus::getNode, Collectors.counting()));
  }

  /** Gives the candidate an empty disk, and returns it while it receives a new copy. */
  private static int startCopy(FailoverCluster nodes, int primary) {
    int third = FailoverCluster.NODES - primary - nodes.standby();
    nodes.kill(third);
    writeLargeValues(nodes, primary);
    nodes.cluster.replaceDisk(third);
    startSlowly(nodes, third, primary);
    nodes.await(
        "the first page", () -> nodes.cluster.node(third).copies(FailoverCluster.FUNCTION) > 0);
    assertThat(nodes.status(primary).getCatchingUpList()).containsExactly("node-" + third);
    return third;
  }

  private static void startSlowly(FailoverCluster nodes, int node, int primary) {
    nodes
        .cluster
        .network()
        .delay(nodes.cluster.node(node), nodes.cluster.node(primary), Duration.ofMillis(600));
    nodes.start(node);
  }

  private static void writeLargeValues(FailoverCluster nodes, int primary) {
    for (int key = 0; key < LARGE_WRITES; key++) {
      assertThat(nodes.call(primary, "SETRANGE large" + key + " 59999 x")).isEqualTo(":60000");
    }
  }

  private static Future<?> leave(FailoverCluster nodes, int node) {
    return nodes.cluster.call(nodes.cluster.node(node)::leave).toCompletableFuture();
  }

  private static void stop(FailoverCluster nodes, int node) {
    nodes.await("the stop", leave(nodes, node)::isDone);
    nodes.pass(Duration.ofMillis(100));
    nodes.kill(node);
  }

  private void recordMessages(FailoverCluster nodes) {
    nodes.cluster.network().tap((from, to, frame) -> {
      if (frame.hasFailover()) {
        messages.add(frame.getFailover());
      }
      return frame;
    });
  }

  private List<FeedItem.Kind> itemKinds() {
    return messages.stream()
        .flatMap(message -> message.getFeed().getItemsList().stream())
        .map(FeedItem::getKind)
        .toList();
  }
}
