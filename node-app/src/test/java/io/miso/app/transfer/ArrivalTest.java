package io.miso.app.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.StatusResponse;
import org.junit.jupiter.api.Test;

final class ArrivalTest {
  @Test
  void eachFunction_hasItsOwnState() {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status.addFunctionsBuilder().setFunction("old");
    status.addFunctionsBuilder().setFunction("new").setCatchingUp(true);
    status.addFunctionsBuilder().setFunction("cut").setPartial(true);
    status
        .getSiteBuilder()
        .addChildrenBuilder()
        .addLinksBuilder()
        .addBulkTransfersBuilder()
        .setFunction("scanned")
        .setIncoming(true);
    status.addPeersBuilder().addBulkTransfersBuilder().setFunction("old");

    assertThat(Arrival.of(status.build(), "old")).isEqualTo(Arrival.COMPLETE);
    assertThat(Arrival.of(status.build(), "new")).isEqualTo(Arrival.IN_PROGRESS);
    assertThat(Arrival.of(status.build(), "scanned")).isEqualTo(Arrival.IN_PROGRESS);
    assertThat(Arrival.of(status.build(), "cut")).isEqualTo(Arrival.STALLED);
  }
}
