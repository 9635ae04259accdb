package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules by which a node becomes a function's primary. {@link PrimaryFaultsSimTest} interrupts them. */
final class PrimaryClusterSimTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("jobs"), "ids", CrdtType.PNCOUNTER);
  static final Duration A_WHILE = Duration.ofSeconds(20);

  static SimulatedCluster cluster(int size, long seed, List<String> primaries) {
    return SimulatedCluster.of(
        size,
        seed,
        Map.of(
            "miso.storage.mode",
            "sync",
            "miso.storage.directory",
            "unused",
            "miso.functions.primaries",
            primaries));
  }

  static SimulatedCluster withPrimary(int size) {
    return cluster(size, 1, List.of("jobs=node-0"));
  }

  static CompletionStage<PrimaryStatus> request(
      SimulatedCluster cluster, int at, String node, boolean force) {
    return cluster
        .node(at)
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction("jobs")
            .setNode(node)
            .setForce(force)
            .setTimeoutMs(30_000)
            .build());
  }

  static PrimaryStatus set(SimulatedCluster cluster, int at, String node, boolean force) {
    PrimaryStatus result = cluster.await(request(cluster, at, node, force));
    cluster.advance(Duration.ofMillis(100));
    return result;
  }

  private static String relayTarget(SimulatedCluster cluster, int node) {
    return Objects.requireNonNull(cluster.node(node).route("jobs").link())
        .identity()
        .name();
  }

  /** Returns the new value, or the message of the refusal. */
  static String add(SimulatedCluster cluster, int node) {
    Outcome outcome =
        cluster.await(cluster.node(node).operations().update(COUNTER, new Update.CounterAdd(1)));
    return outcome instanceof Outcome.Refused refused
        ? refused.message()
        : Long.toString(ClusterCalls.counter(cluster, cluster.node(node), COUNTER));
  }

  @Test
  void otherNodesRelayTheirWrites_andRead() {
    try (SimulatedCluster cluster = withPrimary(2)) {
      CrdtKey other = new CrdtKey(ObjectKey.defaultOf("sessions"), "ids", CrdtType.PNCOUNTER);

      assertThat(add(cluster, 0)).isEqualTo("1");
      assertThat(add(cluster, 1)).isEqualTo("2");
      assertThat(relayTarget(cluster, 1)).isEqualTo("node-0");
      ClusterCalls.done(cluster, cluster.node(1), other, new Update.CounterAdd(1));
    }
  }

  @Test
  void move_bringsTheSuccessorEveryWrite_whicheverNodeIsAsked() {
    try (SimulatedCluster cluster = withPrimary(3)) {
      cluster.await(
          cluster.node(0).operations().setReplicationInterval("jobs", Duration.ofHours(1)));
      add(cluster, 0);

      assertThat(set(cluster, 2, "node-1", false).getEpoch()).isEqualTo(2);

      assertThat(relayTarget(cluster, 0)).isEqualTo("node-1");
      assertThat(add(cluster, 1)).isEqualTo("2");
    }
  }

  @Test
  void moveToAnUnreachableNode_failsAndThePrimaryKeepsServing() {
    try (SimulatedCluster cluster = withPrimary(2)) {
      cluster.network().isolate(cluster.node(1));

      assertThatThrownBy(() -> set(cluster, 0, "node-1", false))
          .hasMessageContaining("'node-1' does not answer");
      assertThatThrownBy(() -> set(cluster, 0, "node-9", false))
          .hasMessageContaining("has the name 'node-9'");
      assertThat(add(cluster, 0)).isEqualTo("1");
    }
  }

  @Test
  void firstPrimary_collectsTheWritesOfAllNodes_andItsRemovalLetsThemWriteAgain() {
    try (SimulatedCluster cluster = cluster(3, 1, List.of())) {
      ClusterCalls.everybodyReads(cluster, COUNTER);
      for (int node = 0; node < 3; node++) {
        cluster.await(
            cluster.node(node).operations().setReplicationInterval("jobs", Duration.ofHours(1)));
        add(cluster, node);
      }

      set(cluster, 0, "node-2", false);
      assertThat(add(cluster, 2)).isEqualTo("4");
      assertThat(relayTarget(cluster, 1)).isEqualTo("node-2");

      assertThat(set(cluster, 1, "", false).getNode()).isEmpty();
      assertThat(add(cluster, 1)).containsOnlyDigits();
    }
  }

  @Test
  void firstPrimary_needsForceIfANodeIsUnreachable() {
    try (SimulatedCluster cluster = cluster(2, 1, List.of())) {
      cluster.crash(1);

      assertThatThrownBy(() -> set(cluster, 0, "node-0", false)).hasMessageContaining("'node-1'");
      assertThat(set(cluster, 0, "node-0", true).getServesHere()).isTrue();
    }
  }

  @Test
  void restartedPrimary_waitsForAPeer_andLearnsOfATakeover() {
    try (SimulatedCluster cluster = withPrimary(2)) {
      ClusterCalls.everybodyReads(cluster, COUNTER);
      add(cluster, 0);
      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(0);
      assertThatThrownBy(() -> set(cluster, 1, "node-1", false))
          .hasMessageContaining("run 'miso primary jobs node-1 --force'");
      set(cluster, 1, "node-1", true);
      assertThat(add(cluster, 1)).isEqualTo("2");

      cluster.network().partition(cluster.node(0), cluster.node(1));
      cluster.restart(0);
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 0)).contains("has not heard from a peer");

      cluster.network().heal();
      cluster.advance(A_WHILE);
      assertThat(relayTarget(cluster, 0)).isEqualTo("node-1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void forcedTakeover_waitsForAPeerWithAFullDisk_untilItRecoversOrStops(boolean recovers) {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = withPrimary(3)) {
      ClusterCalls.everybodyReads(cluster, COUNTER);
      add(cluster, 0);
      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(1);
      add(cluster, 0);
      cluster.advance(Duration.ofSeconds(1));
      cluster.disk(2).full(true);
      add(cluster, 0);
      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(0);
      cluster.restart(1);
      cluster.advance(A_WHILE);

      assertThatThrownBy(() -> set(cluster, 1, "node-1", true))
          .hasMessageContaining("is now the primary, but waits for 'node-2', which cannot deliver");
      assertThat(add(cluster, 1)).contains("waits for 'node-2'");
      assertThat(log.about("function 'jobs' waits for 'node-2'")).hasSize(1);

      cluster.crash(1);
      cluster.restart(1);
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 1)).as("after a restart").contains("waits for 'node-2'");

      if (recovers) {
        cluster.disk(2).full(false);
      } else {
        cluster.crash(2);
      }
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 1)).matches(recovers ? "4" : "[23]");
    }
  }

  @Test
  void primaryThatLostItsDisk_servesOnlyWithTheDataOfAllPeers() {
    try (SimulatedCluster cluster = withPrimary(3)) {
      ClusterCalls.everybodyReads(cluster, COUNTER);
      add(cluster, 0);
      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(0);
      cluster.replaceDisk(0);
      cluster.network().isolate(cluster.node(1));
      cluster.network().partition(cluster.node(0), cluster.node(1));
      cluster.network().partition(cluster.node(0), cluster.node(2));
      cluster.restart(0);
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 0)).contains("has not heard from a peer");
      assertThatThrownBy(() -> set(cluster, 0, "node-0", false))
          .hasMessageContaining("run 'miso primary jobs node-0 --force'");

      cluster.network().heal();
      cluster.network().partition(cluster.node(0), cluster.node(1));
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 0)).contains("has lost its data, and waits for node");

      cluster.network().heal();
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 0)).isEqualTo("2");
    }
  }

  @Test
  void nodeWithoutPeers_needsForceOnce_andKeepsItsRoleAfterARestart() {
    try (SimulatedCluster cluster = withPrimary(1)) {
      cluster.advance(A_WHILE);
      assertThat(add(cluster, 0)).contains("has not heard from a peer");

      set(cluster, 0, "node-0", true);
      cluster.crash(0);
      cluster.restart(0);
      cluster.advance(A_WHILE);

      assertThat(add(cluster, 0)).isEqualTo("1");
    }
  }

  @Test
  void primary_getsTheRightsThatOtherNodesHold() {
    try (SimulatedCluster cluster = cluster(2, 1, List.of())) {
      CrdtKey stock = new CrdtKey(COUNTER.object(), "stock", CrdtType.BOUNDED_COUNTER);
      ClusterCalls.everybodyReads(cluster, stock);
      ClusterCalls.done(cluster, cluster.node(1), stock, new Update.CounterAdd(5));
      set(cluster, 0, "node-0", false);

      ClusterCalls.done(cluster, cluster.node(0), stock, new Update.CounterSubtract(5));
    }
  }
}
