package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.node.storage.MemoryDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One scripted scenario for each rule of failover. */
final class FailoverSimTest {
  private static final Map<String, ?> NO_FAILOVER = Map.of("miso.failover.functions", List.of());

  private static FailoverCluster threeDataNodes() {
    return new FailoverCluster(1, index -> Map.of());
  }

  @Test
  void isolatedPrimary_answersNothing_andItsPopIsNotMergedBack() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int old = nodes.awaitCopies(2);
      int standby = nodes.standby();
      nodes.call(old, "RPUSH jobs first second");
      nodes.cluster.network().isolate(nodes.cluster.node(old));
      SimulatedSocket reader = nodes.connect(old);
      reader.send("GET lock");
      nodes.pass(Duration.ofMillis(100));

      assertThat(nodes.call(old, "LPOP jobs")).isEmpty();
      assertThat(reader.takeReplies()).isEmpty();
      nodes.cluster.network().heal();

      assertThat(nodes.awaitCopies(2)).isEqualTo(standby);
      assertThat(nodes.status(old).getLastFailoverFrom()).isEqualTo("node-" + old);
      nodes.cluster.await(nodes.setPrimary(old, "node-" + old, false));
      assertThat(nodes.call(old, "LRANGE jobs 0 -1")).isEqualTo("first second");
    }
  }

  @Test
  void newPrimary_doesNotWaitForTheClientsOfASilentPredecessor() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int old = nodes.awaitCopies(2);
      int standby = nodes.standby();
      nodes.cluster.network().isolate(nodes.cluster.node(old));
      nodes.await(
          "the promotion", () -> !nodes.status(standby).getLastFailoverFrom().isEmpty());
      nodes.pass(Duration.ofMillis(500));

      assertThat(nodes.primary()).isEqualTo(standby);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pauseBelowTheTimeout_changesNoRole_atAnyPointOfARest(boolean ofPrimary) {
    try (FailoverCluster nodes = threeDataNodes()) {
      int primary = nodes.awaitCopies(2);
      int standby = nodes.standby();
      for (int offsetMs = 0; offsetMs < 1_000; offsetMs += 100) {
        nodes.pass(Duration.ofMillis(3_000 + offsetMs));
        nodes.cluster.pause(ofPrimary ? primary : standby);
        nodes.pass(Duration.ofMillis(2_700));
        nodes.cluster.resume(ofPrimary ? primary : standby);

        assertThat(nodes.awaitCopies(2)).isEqualTo(primary);
        assertThat(nodes.standby()).isEqualTo(standby);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 0, 600", "true, 5600, 600", "false, 0, 3200", "false, 5300, 3950"})
  void rest_delaysOnlyTheReplacementOfASilentPrimary(boolean isKilled, long idleMs, long withinMs) {
    try (FailoverCluster nodes = threeDataNodes()) {
      int old = nodes.awaitCopies(2);
      int standby = nodes.standby();
      nodes.pass(Duration.ofSeconds(5));
      nodes.call(old, "INCR ids");
      nodes.pass(Duration.ofMillis(idleMs));
      if (isKilled) {
        nodes.kill(old);
      } else {
        nodes.cluster.network().isolate(nodes.cluster.node(old));
      }

      nodes.pass(Duration.ofMillis(250));
      assertThat(nodes.status(standby).getLastFailoverFrom()).isEmpty();
      nodes.pass(Duration.ofMillis(withinMs - 250));
      assertThat(nodes.primary()).isEqualTo(standby);
    }
  }

  @Test
  void plannedMoves_failNoCommand() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int first = nodes.awaitCopies(2);
      Random random = new Random(1);
      Producer client = new Producer("client", nodes.connect(0));
      for (int move = 1; move <= 4; move++) {
        int successor = (first + move) % FailoverCluster.NODES;
        var unused = nodes.setPrimary(1, "node-" + successor, false);
        for (int step = 0; step < 30; step++) {
          client.step(random);
          nodes.pass(Duration.ofMillis(7));
        }
        assertThat(nodes.awaitCopies(2)).isEqualTo(successor);
      }
      client.endTransaction();
      nodes.await("all replies", client::receive);
      assertThat(client.unacknowledged()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lastDataNodeBesideAWitness_servesOnlyIfAllowed(boolean servesAlone) {
    try (FailoverCluster nodes = new FailoverCluster(
        1,
        index -> Map.of(
            "miso.failover.witness", index == 0, "miso.failover.serve-alone", servesAlone))) {
      int old = nodes.awaitCopies(1);
      nodes.call(0, "INCR ids");
      nodes.kill(old);
      nodes.pass(Duration.ofSeconds(12));

      assertThat(nodes.call(0, "GET ids")).matches(servesAlone ? "1" : "-LOADING .*");
      assertThat(nodes.status(0).getFault()).matches(servesAlone ? "" : ".*has no standby.*");
      nodes.start(old);
      nodes.awaitCopies(1);
      assertThat(nodes.call(0, "INCR ids")).isEqualTo(":2");
      assertThat(nodes.stored(0)).isEmpty();
    }
  }

  @Test
  void commitAboveTheWindow_reachesTheStandbyAsAWhole() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int old = nodes.awaitCopies(2);
      int standby = nodes.standby();
      nodes.call(
          old,
          "EVAL \"for i = 1, 30 do redis.call('SET', i, string.rep('x', 60000)) end return 1\" 0");
      nodes
          .cluster
          .network()
          .delay(nodes.cluster.node(standby), nodes.cluster.node(old), Duration.ofMillis(200));
      nodes
          .connect(old)
          .send("EVAL \"for i = 31, 60 do redis.call('SET', i, string.rep('y', 60000)) end\" 0");
      nodes.pass(Duration.ofMillis(250));
      assertThat(nodes.stored(old)).hasSize(60);
      nodes.kill(old);

      assertThat(nodes.call(nodes.awaitCopies(1), "DBSIZE")).isEqualTo(":30");
    }
  }

  @Test
  void expiredLock_doesNotReviveOnASlowerClock() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int old = nodes.awaitCopies(2);
      nodes.cluster.jumpClock(nodes.standby(), Duration.ofSeconds(-4));
      nodes.call(old, "SET lock ann PX 100");
      nodes.pass(Duration.ofMillis(150));
      assertThat(nodes.call(old, "EXISTS lock")).isEqualTo(":0");
      nodes.kill(old);

      assertThat(nodes.call(nodes.awaitCopies(1), "EXISTS lock")).isEqualTo(":0");
    }
  }

  @Test
  void restoredPrimaryWithoutAStandby_servesOnlyByForce() {
    try (FailoverCluster nodes = new FailoverCluster(
        1,
        index -> Map.of("miso.failover.witness", index > 0, "miso.failover.serve-alone", true))) {
      nodes.awaitCopies(0);
      nodes.call(0, "INCR ids");
      MemoryDisk backup = nodes.cluster.disk(0).copied();
      backup.markRestored();
      nodes.call(0, "INCR ids");
      nodes.kill(0);
      nodes.cluster.replaceDisk(0, backup);
      nodes.start(0);
      nodes.pass(Duration.ofSeconds(20));

      assertThat(nodes.call(0, "GET ids")).startsWith("-LOADING");
      assertThat(nodes.status(0).getFault()).contains("miso primary redis node-0 --force");
      nodes.cluster.await(nodes.setPrimary(1, "node-0", true));
      assertThat(nodes.call(nodes.awaitCopies(0), "GET ids")).isEqualTo("1");
    }
  }

  @Test
  void functionWithSeveralWriters_keepsItsDataThroughFailoverAndBack() {
    try (FailoverCluster nodes = new FailoverCluster(2, index -> NO_FAILOVER)) {
      nodes.pass(Duration.ofSeconds(5));
      for (int node = 0; node < FailoverCluster.NODES; node++) {
        assertThat(nodes.call(node, "SET key" + node + " value")).isEqualTo("+OK");
      }
      rollOut(nodes, Map.of());
      assertThat(nodes.call(nodes.awaitCopies(2), "DBSIZE")).isEqualTo(":3");
      assertThatThrownBy(
              () -> nodes.cluster.await(nodes.setPrimary(0, "node-" + nodes.standby(), true)))
          .hasMessageContaining("could lose writes");
      assertThatThrownBy(() -> nodes.cluster.await(nodes.setPrimary(0, "", false)))
          .hasMessageContaining("MISO_FAILOVER");

      rollOut(nodes, NO_FAILOVER);
      nodes.awaitCopies(2);
      int offline = nodes.standby();
      nodes.kill(offline);
      int primary = nodes.awaitCopies(1);
      nodes.call(primary, "DEL key0");
      nodes.pass(Duration.ofMinutes(2));
      nodes.cluster.await(nodes.setPrimary(primary, "", false));
      nodes.start(offline);
      nodes.pass(Duration.ofSeconds(10));

      assertThat(nodes.cluster.node(offline).route(FailoverCluster.FUNCTION).isLocal())
          .isTrue();
      assertThat(nodes.call(offline, "MGET key0 key1 key2")).isEqualTo("$-1 value value");
    }
  }

  @Test
  void manualPrimary_getsFailoverAndKeepsItsData() {
    Map<String, ?> manual = Map.of(
        "miso.functions.primaries", List.of("redis=node-1"), "miso.failover.functions", List.of());
    try (FailoverCluster nodes = new FailoverCluster(2, index -> manual)) {
      nodes.call(nodes.awaitCopies(0), "INCR ids");
      nodes.restart(0, Map.of());
      nodes.pass(Duration.ofSeconds(10));
      Producer client = new Producer("client", nodes.connect(2));
      var unused = nodes.setPrimary(1, "node-0", false);
      Random random = new Random(1);
      for (int step = 0; step < 150; step++) {
        client.step(random);
        nodes.pass(Duration.ofMillis(7));
      }
      client.endTransaction();
      nodes.await("all replies", client::receive);
      assertThat(client.unacknowledged()).isZero();

      nodes.kill(nodes.awaitCopies(2));
      assertThat(nodes.call(nodes.awaitCopies(1), "INCR ids")).isEqualTo(":2");
    }
  }

  @Test
  void deadStandby_isReplacedByANodeThatNeedsAScan() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int primary = nodes.awaitCopies(2);
      int standby = nodes.standby();
      int third = FailoverCluster.NODES - primary - standby;
      nodes.call(primary, "INCR ids");
      nodes.restart(third, Map.of("miso.failover.witness", true));
      nodes.pass(Duration.ofSeconds(20));
      assertThat(nodes.stored(third)).isEmpty();

      nodes.kill(standby);
      nodes.connect(primary).send("INCR ids");
      nodes.pass(Duration.ofSeconds(1));
      nodes.restart(third, Map.of("miso.failover.witness", false));

      assertThat(nodes.call(nodes.awaitCopies(1), "GET ids")).isEqualTo("2");
    }
  }

  /** The primary sends the first change as a delta, and the others as a state that replaces the chunks. */
  @ParameterizedTest
  @ValueSource(strings = {"LTRIM jobs 1 50", "LTRIM jobs 0 -60", "DEL jobs"})
  void largeList_isCopiedInChunks_whileItChanges(String change) {
    try (FailoverCluster nodes =
        new FailoverCluster(1, index -> Map.of("miso.failover.witness", index == 2))) {
      int primary = nodes.awaitCopies(1);
      nodes.call(
          primary,
          "EVAL \"for i = 1, 60 do redis.call('RPUSH', 'jobs', string.rep('x', 50000)) end return 1\" 0");
      nodes
          .cluster
          .network()
          .delay(nodes.cluster.node(2), nodes.cluster.node(primary), Duration.ofMillis(200));

      nodes.restart(2, Map.of("miso.failover.witness", false));
      nodes.await(
          "the first chunk", () -> nodes.cluster.node(2).copies(FailoverCluster.FUNCTION) > 0);
      nodes.pass(Duration.ofMillis(100));
      assertThat(nodes.stored(2)).isNotEmpty().isNotEqualTo(nodes.stored(primary));
      assertThat(nodes.call(primary, "INCR ids")).isEqualTo(":1");
      nodes.await("a commit", () -> nodes.stored(2).size() == 2);
      assertThat(nodes.stored(2).values())
          .as("the commit passes between the chunks")
          .allMatch(state -> state.entryCount() < 40);
      nodes.call(primary, change);
      nodes.call(primary, "RPUSH jobs last");
      nodes.awaitCopies(2);
      nodes.pass(Duration.ofSeconds(5));

      assertThat(nodes.stored(2)).isEqualTo(nodes.stored(primary));
    }
  }

  @Test
  void stoppingPrimary_prefersItsStandby_toAPeerWithAnEarlierName() {
    try (FailoverCluster nodes = threeDataNodes()) {
      for (String next : List.of("node-2", "node-1")) {
        nodes.cluster.await(nodes.setPrimary(nodes.awaitCopies(2), next, false));
      }
      assertThat(List.of(nodes.awaitCopies(2), nodes.standby())).containsExactly(1, 2);

      nodes.cluster.await(nodes.cluster.node(1).movePrimaries(Duration.ofSeconds(8)));
      nodes.pass(Duration.ofSeconds(2));

      assertThat(nodes.primary()).isEqualTo(2);
    }
  }

  @Test
  void scanToAStalledDisk_doesNotKeepAnotherNodeFromBecomingTheStandby() {
    try (FailoverCluster nodes = new FailoverCluster(
        1,
        index -> Map.of("miso.failover.witness", index > 0, "miso.failover.serve-alone", true))) {
      nodes.call(
          nodes.awaitCopies(0),
          "EVAL \"for i = 1, 30 do redis.call('SET', i, string.rep('x', 60000)) end return 1\" 0");
      nodes
          .cluster
          .network()
          .delay(nodes.cluster.node(1), nodes.cluster.node(0), Duration.ofMillis(200));
      nodes.restart(1, Map.of("miso.failover.witness", false));
      nodes.await(
          "the first page", () -> nodes.cluster.node(1).copies(FailoverCluster.FUNCTION) > 0);
      nodes.cluster.disk(1).stall();

      nodes.restart(2, Map.of("miso.failover.witness", false));

      nodes.await("a standby", () -> nodes.status(0).getStandby().equals("node-2"));
      assertThat(nodes.stored(2)).hasSize(30);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"primary", "standby", "candidate"})
  void oneNearlyFullDisk_isAvoided_andThreeStillAllowDeletions(String role) {
    try (FailoverCluster nodes = threeDataNodes()) {
      int primary = nodes.awaitCopies(2);
      int full = switch (role) {
        case "primary" -> primary;
        case "standby" -> nodes.standby();
        default -> FailoverCluster.NODES - primary - nodes.standby();
      };

      nodes.cluster.node(full).diskIsNearlyFull();
      for (int write = 0; write < 50; write++) {
        assertThat(nodes.call(primary, "RPUSH meanwhile value")).isEqualTo(":" + (write + 1));
        nodes.pass(Duration.ofMillis(100));
      }
      assertThat(List.of(nodes.primary(), nodes.standby())).doesNotContain(full);
      assertThat(nodes.call(full, "SET first value")).isEqualTo("+OK");

      nodes.cluster.nodes().forEach(node -> node.diskIsNearlyFull());
      nodes.pass(Duration.ofSeconds(5));
      assertThat(nodes.call(full, "SET second value"))
          .startsWith("-OOM this node's disk is nearly full");
      assertThat(nodes.call(full, "DEL first")).isEqualTo(":1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowReplay_costsTheStandbyItsRole_unlessItRemovesManyElements(boolean isLarge) {
    try (FailoverCluster nodes =
        new FailoverCluster(1, index -> Map.of("miso.failover.timeout", "1 s"))) {
      int primary = nodes.awaitCopies(2);
      int standby = nodes.standby();
      for (int part = 0; part < (isLarge ? 4 : 1); part++) {
        nodes.call(primary, "RPUSH list" + " x".repeat(5_000));
      }
      CompletableFuture<Void> replayed = new CompletableFuture<>();
      nodes.cluster.node(standby).holdReplays(FailoverCluster.FUNCTION, replayed);
      SimulatedSocket client = nodes.connect(primary);

      client.send("LTRIM list 0 4989");
      nodes.pass(Duration.ofMillis(2_500));

      assertThat(nodes.standby() == standby && nodes.status(primary).getFault().isEmpty())
          .isEqualTo(isLarge);
      nodes.cluster.call(() -> replayed.complete(null));
      nodes.pass(Duration.ofMillis(500));
      assertThat(client.takeReplies()).containsExactly("+OK");
    }
  }

  @Test
  void fullHeapOfAFollower_refusesOnlyGrowth() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int primary = nodes.awaitCopies(2);
      nodes.call(primary, "SET old value");
      nodes.cluster.node(nodes.standby()).heapIsFull(true);
      nodes.pass(Duration.ofSeconds(1));

      assertThat(nodes.call(primary, "SET new value"))
          .contains("heap limit exceeded on the function's standby");
      assertThat(nodes.call(primary, "DEL old")).isEqualTo(":1");

      nodes.cluster.node(nodes.standby()).heapIsFull(false);
      nodes.pass(Duration.ofSeconds(1));
      assertThat(nodes.call(primary, "SET new value")).isEqualTo("+OK");
    }
  }

  @Test
  void nodeThatIsOnlyCutOffFromThePrimary_cannotBeForced() {
    try (FailoverCluster nodes = threeDataNodes()) {
      int primary = nodes.awaitCopies(2);
      int third = FailoverCluster.NODES - primary - nodes.standby();
      nodes
          .cluster
          .network()
          .partition(SimulatedCluster.addressOf(primary), SimulatedCluster.addressOf(third));
      nodes.pass(Duration.ofSeconds(20));

      assertThat(nodes.status(third).getFault())
          .contains("has all writes")
          .doesNotContain("--force");
      assertThatThrownBy(() -> nodes.cluster.await(nodes.setPrimary(third, "node-" + third, true)))
          .hasMessageContaining("would erase a better copy");
    }
  }

  @Test
  void nodeWithoutACopy_cannotBeForced_whileThePrimaryMayReturn() {
    try (FailoverCluster nodes = new FailoverCluster(
        1,
        index -> Map.of("miso.failover.witness", index > 0, "miso.failover.serve-alone", true))) {
      nodes.call(nodes.awaitCopies(0), "INCR ids");
      nodes.kill(0);
      nodes.restart(1, Map.of("miso.failover.witness", false));
      nodes.pass(Duration.ofSeconds(20));

      assertThatThrownBy(() -> nodes.cluster.await(nodes.setPrimary(1, "node-1", true)))
          .hasMessageContaining("start, restore or replace 'node-0'");
      nodes.start(0);
      assertThat(nodes.call(nodes.awaitCopies(1), "GET ids")).isEqualTo("1");
    }
  }

  @Test
  void manualPrimaryOnAWitness_movesAndLeavesNoData() {
    Map<String, ?> manual = Map.of(
        "miso.functions.primaries", List.of("redis=node-1"), "miso.failover.functions", List.of());
    try (FailoverCluster nodes = new FailoverCluster(2, index -> manual)) {
      nodes.call(nodes.awaitCopies(0), "INCR ids");
      rollOut(
          nodes, Map.of("miso.failover.witness", "node-1", "miso.functions.primaries", List.of()));

      assertThat(nodes.call(nodes.awaitCopies(1), "GET ids")).isEqualTo("1");
      nodes.await("an empty witness", () -> nodes.stored(1).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void newWitness_copiesNothing_whileTheFunctionHasNoFailoverYet(int witness) {
    Map<String, ?> named = Map.of("miso.failover.witness", "node-" + witness);
    int writer = (witness + 1) % FailoverCluster.NODES;
    int other = (witness + 2) % FailoverCluster.NODES;
    try (FailoverCluster nodes =
        new FailoverCluster(2, index -> index == witness ? named : NO_FAILOVER)) {
      assertThat(nodes.call(writer, "INCR ids")).isEqualTo(":1");
      // The witness is the only node that could be a second replica.
      nodes.kill(other);
      nodes.pass(Duration.ofMinutes(3));
      assertThat(nodes.stored(witness)).isEmpty();

      nodes.start(other);
      rollOut(nodes, named);
      nodes.awaitCopies(1);
      assertThat(nodes.call(witness, "GET ids")).isEqualTo("1");
      assertThat(nodes.stored(witness)).isEmpty();
    }
  }

  @Test
  void watchedKeyThatExpiresWithoutAStandby_failsItsTransaction() {
    try (FailoverCluster nodes =
        new FailoverCluster(1, index -> Map.of("miso.failover.witness", index == 0))) {
      SimulatedSocket client = nodes.connect(nodes.awaitCopies(1));
      int standby = nodes.standby();
      List.of("SET lock ann PX 1500", "WATCH lock").forEach(client::send);
      nodes.pass(Duration.ofMillis(200));
      nodes.kill(standby);
      nodes.pass(Duration.ofSeconds(2));
      nodes.start(standby);
      nodes.awaitCopies(1);

      List.of("MULTI", "INCR ids", "EXEC").forEach(client::send);
      nodes.pass(Duration.ofSeconds(1));
      assertThat(client.takeReplies()).endsWith("*-1");
    }
  }

  @Test
  void childSite_getsNoData() {
    try (FailoverCluster nodes = threeDataNodes()) {
      nodes.call(nodes.awaitCopies(2), "INCR ids");
      SimulatedNode shop = nodes.cluster.startNode(Map.of(
          "miso.site.name",
          "shop",
          "miso.site.uplinks",
          List.of(SimulatedCluster.addressOf(0).toString()),
          "miso.site.functions",
          List.of(FailoverCluster.FUNCTION),
          "miso.discovery.seeds",
          List.of(),
          "miso.failover.voters",
          List.of(),
          "miso.failover.functions",
          List.of()));
      nodes.pass(Duration.ofSeconds(20));

      SimulatedSocket client = nodes.cluster.call(() -> new SimulatedPort(shop).connect());
      List.of("GET ids", "INCR ids", "DBSIZE").forEach(client::send);
      nodes.pass(Duration.ofSeconds(20));
      assertThat(client.takeReplies()).containsExactly("$-1", ":1", ":1");
      assertThat(nodes.call(0, "GET ids")).isEqualTo("1");
    }
  }

  private static void rollOut(FailoverCluster nodes, Map<String, ?> settings) {
    for (int node = 0; node < FailoverCluster.NODES; node++) {
      nodes.restart(node, settings);
      nodes.pass(Duration.ofSeconds(8));
    }
  }
}
