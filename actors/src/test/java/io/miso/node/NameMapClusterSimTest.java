package io.miso.node;

import static io.miso.node.ClusterCalls.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORMap;
import io.miso.crdt.Value;
import io.miso.node.engine.types.NameMap;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The map of the published map service on several nodes. */
class NameMapClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey MAP = new CrdtKey(OBJECT, "map", CrdtType.OR_MAP);
  private static final Value K = Value.of("k");
  private static final CrdtType COUNTER = CrdtType.PNCOUNTER;

  @Test
  void namesSetOnBothSidesOfACut_areReadAsTheSmallestEverywhere_untilOneIsSetAgain() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      ClusterCalls.everybodyReads(cluster, MAP);
      cluster.network().isolate(cluster.node(0));
      done(cluster, cluster.node(0), MAP, NameMap.assign(K, COUNTER, "b"));
      done(cluster, cluster.node(1), MAP, NameMap.assign(K, COUNTER, "a"));
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(15));
      everywhere(cluster, "a");

      done(cluster, cluster.node(0), MAP, NameMap.assign(K, COUNTER, "c"));
      cluster.advance(Duration.ofSeconds(1));

      everywhere(cluster, "c");
    }
  }

  @Test
  void removedKey_isGoneOnEveryNode_andWhatItNamedIsUntouched() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      CrdtKey named = new CrdtKey(OBJECT, "named", COUNTER);
      ClusterCalls.everybodyReads(cluster, MAP);
      done(cluster, cluster.node(0), named, new Update.CounterAdd(5));
      done(cluster, cluster.node(0), MAP, NameMap.assign(K, COUNTER, "named"));
      cluster.advance(Duration.ofSeconds(1));
      everywhere(cluster, "named");

      done(cluster, cluster.node(1), MAP, new Update.MapRemove(K));
      cluster.advance(Duration.ofSeconds(1));

      for (SimulatedNode node : cluster.nodes()) {
        assertThat(names(cluster, node).contains(K)).as(node.name()).isFalse();
        assertThat(ClusterCalls.counter(cluster, node, named)).isEqualTo(5);
      }
    }
  }

  @Test
  void clearing_takesWhatItsNodeHasSeen_andNoMore() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      ClusterCalls.everybodyReads(cluster, MAP);
      done(cluster, cluster.node(0), MAP, NameMap.assign(Value.of("seen"), COUNTER, "x"));
      cluster.advance(Duration.ofSeconds(1));
      cluster.network().isolate(cluster.node(0));
      done(cluster, cluster.node(0), MAP, NameMap.assign(K, COUNTER, "unseen"));
      done(cluster, cluster.node(1), MAP, new Update.MapClear());
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(15));

      everywhere(cluster, "unseen");
      for (SimulatedNode node : cluster.nodes()) {
        assertThat(names(cluster, node).keys(Value.Kind.TEXT)).containsExactly(K);
      }
    }
  }

  private static void everywhere(SimulatedCluster cluster, String name) {
    for (SimulatedNode node : cluster.nodes()) {
      assertThat(names(cluster, node).name(K, COUNTER)).as(node.name()).contains(name);
    }
  }

  private static NameMap names(SimulatedCluster cluster, SimulatedNode node) {
    return new NameMap((ORMap) ClusterCalls.read(cluster, node, MAP));
  }
}
