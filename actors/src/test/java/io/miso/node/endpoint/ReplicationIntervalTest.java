package io.miso.node.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.CrdtSelector;
import io.miso.grpc.node.v1.SetReplicationIntervalRequest;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Intervals that are changed by a call, seen from another node. By themselves these nodes would tell each other nothing for an hour. */
final class ReplicationIntervalTest {
  private static final String SLOW =
      "replication.interval = 1 h\nreplication.repair-interval = 1 h\n";

  @RegisterExtension
  static final ServedNode CHANGED = new ServedNode(SLOW);

  private static CrdtKey counter(String function) {
    return new CrdtKey(ObjectKey.defaultOf(function), "counter", CrdtType.PNCOUNTER);
  }

  @Test
  void intervalOfAFunction_isHeldToFromTheCallOn() throws Exception {
    SetReplicationIntervalRequest ofFunction = SetReplicationIntervalRequest.newBuilder()
        .setFunction("of-function")
        .setIntervalMs(0)
        .build();

    assertHeldTo(ofFunction, counter("of-function"));
  }

  @Test
  void intervalOfACrdt_isHeldToFromTheCallOn() throws Exception {
    SetReplicationIntervalRequest ofCrdt = SetReplicationIntervalRequest.newBuilder()
        .setFunction("of-crdt")
        .setCrdt(CrdtSelector.newBuilder().setName("counter").setType("PNCOUNTER"))
        .setIntervalMs(0)
        .build();

    assertHeldTo(ofCrdt, counter("of-crdt"));
  }

  private static void awaitValue(MisoNode node, CrdtKey counter, long value) {
    NodeCalls.await(node, () -> {
      assertThat(NodeCalls.value(node, counter)).isEqualTo(value);
      return null;
    });
  }

  private static void assertHeldTo(SetReplicationIntervalRequest request, CrdtKey counter)
      throws Exception {
    try (MisoNode other = RealNodes.start(SLOW + RealNodes.seed(CHANGED.node()))) {
      NodeCalls.add(other, counter);
      NodeCalls.add(CHANGED.node(), counter);
      NodeCalls.awaitAcknowledged(CHANGED.node(), counter.object());
      assertThat(NodeCalls.value(other, counter)).isEqualTo(2);

      NodeCalls.add(CHANGED.node(), counter);
      CHANGED.call(ServedNode.NODE_SERVICE + "SetReplicationInterval", request);
      awaitValue(other, counter, 3);
      NodeCalls.add(CHANGED.node(), counter);
      awaitValue(other, counter, 4);
    }
  }
}
