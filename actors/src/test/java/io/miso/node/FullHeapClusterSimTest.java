package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static io.miso.node.ClusterCalls.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node whose heap is full, among others that have room. */
final class FullHeapClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final int NAMES = 30;

  @Test
  void fullNode_takesNothingNew_countsOn_andGetsTheRestOnceThereIsRoom() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
      SimulatedNode full = fullNode(cluster);
      for (int i = 0; i < NAMES; i++) {
        done(cluster, cluster.node(i % 2), name(i), new Update.CounterAdd(1));
      }
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));
      // Each node also forwards the other's changes, after 30 seconds.
      cluster.advance(Duration.ofSeconds(40));

      assertThat(full.copies("f")).isEqualTo(1);
      assertThat(counter(cluster, full, COUNTER)).isEqualTo(6);
      PeerStatus seen = seenBy(cluster, cluster.node(0), full);
      assertThat(seen.getFull()).isTrue();
      assertThat(seen.getWithheld()).isEqualTo(NAMES);
      long sent = cluster.network().statesDelivered(cluster.node(0), full);
      cluster.advance(Duration.ofMinutes(2));
      assertThat(cluster.network().statesDelivered(cluster.node(0), full))
          .as("nothing goes out in vain")
          .isEqualTo(sent);

      full.heapIsFull(false);
      cluster.advance(Duration.ofSeconds(5));

      assertThat(full.copies("f")).isEqualTo(1 + NAMES);
      assertThat(seenBy(cluster, cluster.node(0), full).getWithheld()).isZero();
    }
  }

  @Test
  void whatWasDeletedWhileANodeWasFull_goesThereToo_andDoesNotComeBack() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
      SimulatedNode full = fullNode(cluster);
      done(cluster, cluster.node(0), name(1), new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(15));
      done(cluster, cluster.node(1), COUNTER, new Update.Delete());
      done(cluster, cluster.node(1), name(1), new Update.Delete());
      cluster.advance(Duration.ofMinutes(3));
      cluster.nodes().forEach(node -> assertThat(node.copies("f")).isZero());

      full.heapIsFull(false);
      cluster.advance(Duration.ofMinutes(1));

      cluster.nodes().forEach(node -> assertThat(node.copies("f")).isZero());
    }
  }

  @Test
  void syncSaysAtOnce_thatAFullNodeLacksSomething() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
      SimulatedNode full = fullNode(cluster);
      done(cluster, cluster.node(0), name(1), new Update.CounterAdd(1));

      CompletableFuture<SyncResult> sync =
          cluster.node(0).operations().sync(OBJECT, Duration.ofMinutes(5)).toCompletableFuture();
      cluster.advance(Duration.ofSeconds(1));

      assertThat(sync).isDone();
      assertThat(sync.join().missing()).extracting(NodeInfo::nodeId).containsExactly(full.nodeId());
      assertThat(sync.join().acknowledged()).hasSize(1);
      assertThat(sync.join().unreachable()).isEmpty();
    }
  }

  /** Else it would read as empty what others have. */
  @Test
  void whatAFunctionOnAFullNodeAsksFor_isTaken() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
      SimulatedNode full = fullNode(cluster);
      done(cluster, cluster.node(0), name(1), new Update.CounterAdd(7));
      for (int i = 0; i < 200; i++) {
        done(cluster, cluster.node(0), SET, new Update.SetAdd(Value.of("x".repeat(100) + i)));
      }
      cluster.advance(Duration.ofSeconds(15));
      assertThat(full.copies("f")).isEqualTo(1);

      assertThat(counter(cluster, full, name(1))).isEqualTo(7);
      assertThat(((ORSet) read(cluster, full, SET)).size()).isEqualTo(200);
    }
  }

  @Test
  void fullFunction_leavesOthersWriting_replicating_andCatchingUp() {
    CrdtKey other = new CrdtKey(ObjectKey.defaultOf("other"), "first", CrdtType.PNCOUNTER);
    CrdtKey later = new CrdtKey(other.object(), "later", CrdtType.PNCOUNTER);
    CrdtKey local = new CrdtKey(other.object(), "local", CrdtType.PNCOUNTER);
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      SimulatedNode writer = cluster.node(0);
      SimulatedNode full = cluster.node(1);
      everybodyReads(cluster, COUNTER);
      full.exceedQuotas("f");
      done(cluster, writer, name(1), new Update.CounterAdd(1));
      done(cluster, writer, other, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(3));

      done(cluster, full, local, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(3));
      done(cluster, writer, later, new Update.CounterAdd(1));
      SyncResult sync =
          cluster.await(writer.operations().sync(other.object(), Duration.ofSeconds(5)));

      assertThat(sync.acknowledged()).hasSize(1);
      assertThat(full.copies("other")).isEqualTo(3);
      assertThat(full.copies("f")).isZero();

      full.exceedQuotas();
      cluster.advance(Duration.ofSeconds(5));
      assertThat(full.copies("f")).isOne();
    }
  }

  /** It has the counter, and nothing else. */
  private static SimulatedNode fullNode(SimulatedCluster cluster) {
    everybodyReads(cluster, COUNTER);
    done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(5));
    cluster.advance(Duration.ofSeconds(1));
    SimulatedNode full = cluster.node(2);
    full.heapIsFull(true);
    cluster.advance(Duration.ofSeconds(2));
    return full;
  }

  private static PeerStatus seenBy(
      SimulatedCluster cluster, SimulatedNode node, SimulatedNode other) {
    return cluster.await(node.operations().status()).getPeersList().stream()
        .filter(peer -> peer.getNode().getNodeId().equals(other.nodeId()))
        .findFirst()
        .orElseThrow();
  }

  private static CrdtKey name(int i) {
    return new CrdtKey(OBJECT, "name-" + i, CrdtType.PNCOUNTER);
  }
}
