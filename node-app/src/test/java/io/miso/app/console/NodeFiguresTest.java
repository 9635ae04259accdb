package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StatusResponse;
import org.junit.jupiter.api.Test;

final class NodeFiguresTest {

  @Test
  void positionsOfAPeer_areSummarized() {
    StatusResponse status = StatusResponse.newBuilder()
        .addPeers(PeerStatus.newBuilder()
            .addPositions(PeerPosition.newBuilder().setCommitsBehind(7).setScans(true))
            .addPositions(PeerPosition.newBuilder().setCommitsBehind(3).setHoldsTombstones(true)))
        .build();

    assertThat(new NodeFigures(status, new History(() -> 0)).members(0))
        .extractingByKey("peers", LIST)
        .singleElement(MAP)
        .containsEntry("commitsBehind", 7L)
        .containsEntry("scans", true)
        .containsEntry("holdsTombstones", true);
  }
}
