package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.PNCounter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A function starts on a node that has run for a while, and whose peer has the function's data. */
final class FirstLoadTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @BeforeEach
  void writeOnThePeer() {
    stock(0).add(7);
    nodes.advance(Duration.ofMinutes(2));
  }

  @Test
  void existingData_isFound_althoughThePeerIsSlowerThanTheFetchTimeout() {
    delayRequests(Duration.ofSeconds(3));

    assertThat(stock(1).getValue()).isEqualTo(7);
  }

  @Test
  void peerThatIsReachableButDoesNotAnswer_countsAsPartitioned() {
    stallRequests();

    assertThat(stock(1).add(1)).isOne();

    nodes.cluster().network().restore();
    nodes.advance(Duration.ofSeconds(30));
    assertThat(stock(1).getValue()).isEqualTo(8);
  }

  @Test
  void watch_outlastsThatPeer_andReportsTheData() {
    stallRequests();
    AtomicLong seen = new AtomicLong();

    stock(1).watch(seen::set);
    nodes.advance(Duration.ofSeconds(40));

    assertThat(seen).hasValue(7);
  }

  @Test
  void partition_causesNoError() {
    nodes.partition(0, 1);

    assertThat(stock(1).getValue()).isZero();

    nodes.heal();
    nodes.advance(Duration.ofSeconds(30));
    assertThat(stock(1).getValue()).isEqualTo(7);
  }

  /** Raises the delay slowly, because the peer would otherwise suspect this node. */
  private void stallRequests() {
    for (int seconds = 1; seconds <= 12; seconds++) {
      delayRequests(Duration.ofSeconds(seconds));
      nodes.advance(Duration.ofSeconds(3));
    }
  }

  private void delayRequests(Duration delay) {
    SimulatedCluster cluster = nodes.cluster();
    cluster.network().delay(cluster.node(1), cluster.node(0), delay);
  }

  private PNCounter stock(int node) {
    return nodes.miso(node, "shop").statefulObject().getPNCounter("stock");
  }
}
