package io.miso.node.codec.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class NodeIndexesTest {
  @Test
  void nodesBeyondTheLimit_areWrittenWithTheirId_andEarlierOnesKeepTheirIndex() throws IOException {
    NodeIndexes indexes = new NodeIndexes();
    for (int node = 1; node < NodeIndexes.LIMIT; node++) {
      assertThat(roundTrip(indexes, new NodeId(node, -node))).isBetween(1, 2);
    }

    assertThat(roundTrip(indexes, new NodeId(0, 0))).isEqualTo(17);
    assertThat(roundTrip(indexes, new NodeId(1, -1))).isOne();
  }

  /** Returns the number of bytes. */
  private static int roundTrip(NodeIndexes indexes, NodeId node) throws IOException {
    RecordBuffer out = new RecordBuffer(0);
    indexes.write(out, node);
    assertThat(indexes.read(CodedInputStream.newInstance(out.toArray()))).isEqualTo(node);
    return out.size();
  }
}
