package io.miso.app.status;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import java.util.Optional;

/** Decides from the status of a node that has returned whether the next one may stop. */
final class MaintenanceCheck {
  private MaintenanceCheck() {}

  /** Returns why the next node should keep running. */
  static Optional<String> obstacle(StatusResponse status) {
    return status.getPrimariesList().stream()
        .flatMap(each -> ofFunction(each).stream())
        .findFirst()
        .or(() -> ofVoters(status.getVoters()));
  }

  private static Optional<String> ofFunction(PrimaryStatus primary) {
    String function = "function '" + primary.getFunction() + "'";
    if (!primary.getFault().isEmpty()) {
      return Optional.of(function + " is unavailable: " + primary.getFault());
    }
    if (primary.getCatchingUpCount() > 0) {
      return Optional.of("'" + primary.getCatchingUp(0) + "' is catching up with " + function);
    }
    return primary.getAutomatic() && primary.getStandby().isEmpty()
        ? Optional.of(function + " has no standby")
        : Optional.empty();
  }

  private static Optional<String> ofVoters(VotersStatus voters) {
    if (!voters.getFault().isEmpty()) {
      return Optional.of(voters.getFault());
    }
    return voters.getVotersList().stream()
        .filter(voter -> voter.getState() == VoterStatus.State.UNREACHABLE
            || voter.getState() == VoterStatus.State.WAITING)
        .map(voter -> "voter '" + voter.getName() + "' does not vote")
        .findFirst();
  }
}
