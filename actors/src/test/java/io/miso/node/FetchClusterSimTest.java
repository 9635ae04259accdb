package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** When a call waits for peers, and what it then sees. Replication is slow here, so only a fetch brings a new name. */
final class FetchClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final Update ADD = new Update.CounterAdd(1);

  @Test
  void nearPeer_isAsked_unlessTheModeSaysOtherwise() {
    try (SimulatedCluster cluster = caughtUp(0, "near")) {
      NodeOperations node = cluster.node(1).operations();
      for (String name : new String[] {"near", "reads", "never"}) {
        done(cluster, cluster.node(0), key(name), ADD);
      }

      assertThat(value(cluster, node.update(key("near"), ADD))).isEqualTo(2);
      NodeOperations reads = node.withRestoreMode(RestoreMode.READS);
      assertThat(value(cluster, reads.update(key("reads"), ADD))).isEqualTo(1);
      assertThat(value(cluster, reads.read(key("reads")))).isEqualTo(2);
      assertThat(value(cluster, node.withRestoreMode(RestoreMode.NEVER).read(key("never"))))
          .isZero();
      assertThat(value(cluster, node.read(key("never")))).isEqualTo(1);
    }
  }

  @Test
  void distantPeer_isAskedOnlyInModeAlways_andForBoundedCounters() {
    try (SimulatedCluster cluster = caughtUp(25, "near")) {
      NodeOperations node = cluster.node(1).operations();
      CrdtKey stock = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);
      done(cluster, cluster.node(0), key("a"), ADD);
      done(cluster, cluster.node(0), stock, new Update.CounterAdd(5));

      assertThat(waitedMs(cluster, node.update(key("new"), ADD))).isZero();
      assertThat(value(cluster, node.read(key("a")))).isZero();
      assertThat(value(cluster, node.withRestoreMode(RestoreMode.ALWAYS).read(key("a"))))
          .isEqualTo(1);
      assertThat(cluster.await(node.update(stock, new Update.CounterSubtract(1))))
          .isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void frozenNearPeer_costsOneShortWait_andIsAskedAgainOnceItAnswers() {
    try (SimulatedCluster cluster = caughtUp(0, "near")) {
      NodeOperations node = cluster.node(1).operations();
      cluster.pause(0);

      assertThat(waitedMs(cluster, node.update(key("first"), ADD))).isBetween(50, 100);
      assertThat(waitedMs(cluster, node.update(key("second"), ADD))).isZero();

      cluster.resume(0);
      cluster.advance(Duration.ofMillis(100));
      done(cluster, cluster.node(0), key("third"), ADD);
      assertThat(counter(cluster, cluster.node(1), key("third"))).isEqualTo(1);
    }
  }

  @Test
  void nodeThatHasNotCaughtUp_asksDistantPeers_evenInModeNever() {
    try (SimulatedCluster cluster = connected(25, "never")) {
      done(cluster, cluster.node(0), key("a"), ADD);
      cluster.advance(Duration.ofSeconds(5));

      assertThat(counter(cluster, cluster.node(1), key("a"))).isEqualTo(1);
    }
  }

  @Test
  void afterARestart_storedNamesNeedNoFetch_onceTheNodeHasCaughtUp() {
    try (SimulatedCluster cluster = caughtUp(0, "near")) {
      done(cluster, cluster.node(1), key("stored"), ADD);
      cluster.await(
          cluster.node(1).operations().sync(key("stored").object(), Duration.ofSeconds(5)));
      cluster.crash(1);
      cluster.restart(1);
      everybodyReads(cluster, key("warm"));
      cluster.advance(Duration.ofSeconds(5));
      cluster.pause(0);

      CompletionStage<Outcome> read = cluster.node(1).operations().read(key("stored"));

      assertThat(waitedMs(cluster, read)).isZero();
      assertThat(value(cluster, read)).isEqualTo(1);
    }
  }

  private static SimulatedCluster connected(int oneWayMs, String mode) {
    SimulatedCluster cluster = SimulatedCluster.of(
        2,
        1,
        Map.of(
            "miso.restore.mode", mode,
            "miso.storage.directory", "data",
            "miso.replication.interval", "1 h",
            "miso.replication.repair-interval", "1 h"));
    cluster.network().delay(cluster.node(0), cluster.node(1), Duration.ofMillis(oneWayMs));
    cluster.network().delay(cluster.node(1), cluster.node(0), Duration.ofMillis(oneWayMs));
    return cluster;
  }

  private static SimulatedCluster caughtUp(int oneWayMs, String mode) {
    SimulatedCluster cluster = connected(oneWayMs, mode);
    everybodyReads(cluster, key("warm"));
    cluster.advance(Duration.ofSeconds(5));
    return cluster;
  }

  /** Returns the simulated time until a call completes, rounded down to 10 ms. */
  private static int waitedMs(SimulatedCluster cluster, CompletionStage<?> call) {
    CompletableFuture<?> future = call.toCompletableFuture();
    int ms = 0;
    for (; !future.isDone() && ms < 1_000; ms++) {
      cluster.advance(Duration.ofMillis(1));
    }
    return ms / 10 * 10;
  }

  private static long value(SimulatedCluster cluster, CompletionStage<Outcome> call) {
    return ((PNCounter) ((Outcome.Done) cluster.await(call)).state()).value();
  }

  /** Each name has its own object, because a fetch brings the recent changes of the whole object. */
  private static CrdtKey key(String name) {
    return new CrdtKey(new ObjectKey(OBJECT.function(), name), name, CrdtType.PNCOUNTER);
  }
}
