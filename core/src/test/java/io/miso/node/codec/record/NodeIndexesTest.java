package io.miso.node.codec.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import org.junit.jupiter.api.Test;

final class NodeIndexesTest {
  @Test
  void nodesBeyondTheLimit_areWrittenWithTheirId_andEarlierOnesKeepTheirIndex() {
    NodeIndexes indexes = new NodeIndexes();
    for (int node = 1; node < NodeIndexes.LIMIT; node++) {
      assertThat(roundTrip(indexes, new NodeId(node, -node))).isBetween(1, 2);
    }

    assertThat(roundTrip(indexes, new NodeId(0, 0))).isEqualTo(17);
    assertThat(roundTrip(indexes, new NodeId(1, -1))).isOne();
  }

  /** Returns the number of bytes without the generation. */
  private static int roundTrip(NodeIndexes indexes, NodeId node) {
    RecordBuffer out = new RecordBuffer(0);
    ReplicaId replica = new ReplicaId(node.high(), node.low(), 1);
    indexes.write(out, replica);
    assertThat(indexes.read(new RecordReader(out.toArray(), 0))).isEqualTo(replica);
    return out.size() - 1;
  }
}
