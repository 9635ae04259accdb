package io.miso.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.VoterStatus;
import org.junit.jupiter.api.Test;

final class MaintenanceCheckTest {
  @Test
  void nextNodeMayStop_onceTheCopiesAndTheVotersAreComplete() {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    PrimaryStatus.Builder jobs = status
        .addPrimariesBuilder()
        .setFunction("jobs")
        .setAutomatic(true)
        .setFault("this node is starting")
        .addCatchingUp("c");
    status.getVotersBuilder().addVotersBuilder().setName("c").setState(VoterStatus.State.WAITING);
    assertThat(MaintenanceCheck.obstacle(status.build()))
        .contains("function 'jobs' is unavailable: this node is starting");

    jobs.clearFault();
    assertThat(MaintenanceCheck.obstacle(status.build()))
        .contains("'c' is catching up with function 'jobs'");

    jobs.clearCatchingUp();
    assertThat(MaintenanceCheck.obstacle(status.build()))
        .contains("function 'jobs' has no standby");

    jobs.setStandby("c");
    assertThat(MaintenanceCheck.obstacle(status.build())).contains("voter 'c' does not vote");

    status.getVotersBuilder().getVotersBuilder(0).setState(VoterStatus.State.VOTING);
    assertThat(MaintenanceCheck.obstacle(status.build())).isEmpty();
  }
}
