package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes whose replies wait for the near peers. Nothing else replicates them, because the interval is an hour. */
final class WaitForNearSimTest {
  private static final CrdtKey VISITS =
      new CrdtKey(ObjectKey.defaultOf("sessions"), "visits", CrdtType.PNCOUNTER);

  private final SimulatedCluster cluster = SimulatedCluster.of(
      3,
      1,
      Map.of(
          "miso.storage.mode",
          "async",
          "miso.storage.directory",
          "unused",
          "miso.replication.interval",
          "1 h",
          "miso.functions.wait-for-near",
          List.of("sessions")));

  @BeforeEach
  void runEverywhere() {
    ClusterCalls.everybodyReads(cluster, VISITS);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Returns the simulated duration. */
  private long addMs(CrdtKey key) {
    long startMs = cluster.millis();
    return cluster.await(
        cluster.node(0).operations().add(key, 1).thenApply(result -> cluster.millis() - startMs));
  }

  private long visitsOn(int node) {
    return ClusterCalls.counter(cluster, cluster.node(node), VISITS);
  }

  @Test
  void peersHaveAWriteAndADeletion_beforeTheirReplies() {
    addMs(VISITS);
    addMs(VISITS);
    assertThat(List.of(visitsOn(1), visitsOn(2))).containsOnly(2L);

    cluster.await(cluster.node(1).operations().delete(VISITS.object(), VISITS.name()));
    assertThat(List.of(visitsOn(0), visitsOn(2))).containsOnly(0L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void silentPeer_delaysOneReply_andCountsAgainWhenItIsBack(int seconds) {
    addMs(VISITS);
    cluster.network().isolate(cluster.node(2));

    assertThat(addMs(VISITS)).isBetween(250L, 500L);
    cluster.advance(Duration.ofSeconds(seconds));
    assertThat(addMs(VISITS)).isLessThan(100);
    assertThat(visitsOn(1)).isEqualTo(3);

    cluster.network().heal();
    cluster.advance(Duration.ofMinutes(1));
    addMs(VISITS);
    assertThat(visitsOn(2)).isEqualTo(4);
  }

  @Test
  void resentWrite_waitsLikeItsFirstAttempt() {
    NodeOperations node = cluster.node(0).operations();
    Steps add =
        new Steps(new SessionId(1, 1), 1, 0, List.of(new Step.Change(new Update.CounterAdd(1))));
    cluster.network().delay(cluster.node(0), cluster.node(1), Duration.ofMillis(100));
    var first = node.perform(VISITS, add);
    cluster.advance(Duration.ofMillis(20));

    cluster.await(node.perform(VISITS, add));

    assertThat(first).isCompleted();
    assertThat(visitsOn(1)).isEqualTo(1);
  }

  @Test
  void farPeer_delaysNoReply() {
    cluster.network().delay(cluster.node(0), cluster.node(2), Duration.ofMillis(200));
    cluster.advance(Duration.ofMinutes(2));

    assertThat(addMs(VISITS)).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void restartedNode_servesNoDeletedValue_evenIfItsPeersAnswerLate(int seconds) {
    restartAfterDeletion();
    for (int peer = 0; peer < 2; peer++) {
      cluster.network().delay(cluster.node(peer), cluster.node(2), Duration.ofSeconds(seconds));
    }

    assertThat(visitsOn(2)).isZero();
  }

  @Test
  void restartedNode_servesItsReplica_onceItSuspectsItsPeers() {
    restartAfterDeletion();
    cluster.network().isolate(cluster.node(2));
    long startMs = cluster.millis();

    assertThat(visitsOn(2)).isEqualTo(1);
    assertThat(cluster.millis() - startMs).isLessThan(9_000);
  }

  private void restartAfterDeletion() {
    addMs(VISITS);
    cluster.stop(2);
    cluster.await(cluster.node(0).operations().delete(VISITS.object(), VISITS.name()));
    cluster.await(cluster.restart(2).firstRound());
  }
}
