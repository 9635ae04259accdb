package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import org.junit.jupiter.api.Test;

final class FailoverCheckTest {
  private final StatusResponse.Builder status = StatusResponse.newBuilder();
  private final PrimaryStatus.Builder jobs =
      status.addPrimariesBuilder().setFunction("jobs").setNode("b").setAutomatic(true);

  @Test
  void missingStandbyAndVoter_areWarnings_andALostMajorityIsAFault() {
    jobs.setLastFailoverMs(1_500).setLastFailoverFrom("a");
    status
        .getVotersBuilder()
        .setLeader("b")
        .addDifferingNodes("d")
        .addVotersBuilder()
        .setName("a");
    assertThat(FailoverCheck.of(status.build()))
        .filteredOn(finding -> finding.level() == Finding.Level.WARNING)
        .extracting(Finding::what)
        .containsExactly(
            "function 'jobs' has no standby, so its writes are on one disk (last failover: 1970-01-01T00:00:01Z from a)",
            "voter 'a' is unreachable",
            "MISO_VOTERS differs on d");

    status.getVotersBuilder().setFault("no majority");
    assertThat(FailoverCheck.of(status.build())).anyMatch(Finding::isFault);
  }

  @Test
  void unavailableFunction_getsNoAdviceThatLosesWrites() {
    jobs.setFault("unreachable");
    assertThat(PrimaryCheck.of(status.build()).get(0).advice())
        .contains("standby")
        .doesNotContain("--force");
  }
}
