package io.miso.bench.comparison;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.VoterStatus;

/**
 * One daemon's view of the voters and of a function's roles. The daemon must have at most one function with a primary.
 *
 * @param roles empty until the daemon knows the function
 * @param hasAllVoters also true for a daemon without voters
 */
public record FailoverStatus(PrimaryStatus roles, boolean hasAllVoters) {
  public static FailoverStatus of(Daemon daemon) {
    StatusResponse status = daemon.status();
    return new FailoverStatus(
        status.getPrimariesList().stream().findFirst().orElse(PrimaryStatus.getDefaultInstance()),
        status.getVoters().getVotersList().stream()
            .allMatch(voter -> voter.getState() == VoterStatus.State.VOTING));
  }

  /** Returns true if the function is served, and has a standby. */
  public boolean hasPair() {
    return roles.getFault().isEmpty() && !roles.getStandby().isEmpty();
  }
}
