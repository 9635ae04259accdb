package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes with real sockets between them, all in this JVM. {@code -Dmiso.nodes} takes another number. */
final class ManyNodesTest {
  private static final int NODES = Effort.of("miso.nodes", 8, 20);
  private static final int TOGETHER = 10;
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final List<MisoNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(MisoNode::close);
  }

  @Test
  @Tag("long")
  void manyNodes_form_converge_andStayTogether() throws Exception {
    nodes.add(node(""));
    String seed = nodes.get(0).host() + ":" + nodes.get(0).port();
    while (nodes.size() < NODES) {
      // All share the processors of one machine, and the first ones run code that is not compiled
      // yet.
      for (int i = 0; i < TOGETHER && nodes.size() < NODES; i++) {
        nodes.add(node(seed));
      }
      NodeCalls.await(nodes.get(0), () -> {
        for (MisoNode node : nodes) {
          assertThat(reachable(node)).isEqualTo(nodes.size() - 1L);
        }
        return null;
      });
    }

    for (MisoNode node : nodes) {
      NodeCalls.add(node, COUNTER);
    }
    NodeCalls.await(nodes.get(0), () -> {
      for (MisoNode node : nodes) {
        assertThat(NodeCalls.value(node, COUNTER)).isEqualTo(NODES);
      }
      return null;
    });
    for (int round = 0; round < 5; round++) {
      for (MisoNode node : nodes) {
        NodeCalls.add(node, COUNTER);
      }
    }

    NodeCalls.await(nodes.get(0), () -> {
      for (MisoNode node : nodes) {
        assertThat(NodeCalls.value(node, COUNTER)).isEqualTo(6L * NODES);
      }
      return null;
    });
    for (MisoNode node : nodes) {
      assertThat(reachable(node)).isEqualTo(NODES - 1L);
    }
  }

  private static MisoNode node(String seed) {
    return MisoNode.start(TestNodes.settings("grpc.port = 0\ndiscovery.methods = [config]\n"
        + "discovery.seeds = ["
        + (seed.isEmpty() ? "" : "\"" + seed + "\"")
        + "]"));
  }

  private static long reachable(MisoNode node) throws Exception {
    return NodeCalls.result(node.operations().status()).getPeersList().stream()
        .map(PeerStatus::getReachability)
        .filter(Reachability.REACHABLE::equals)
        .count();
  }
}
