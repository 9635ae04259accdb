package io.miso.app.doctor;

import io.miso.app.status.PrimaryLines;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the functions with failover would survive the loss of a machine. */
final class FailoverCheck {
  private static final Finding.Check FAILOVER = new Finding.Check("failover");
  private static final Finding.Check VOTERS = new Finding.Check("voters");

  private FailoverCheck() {}

  static List<Finding> of(StatusResponse status) {
    Stream<Finding> standbys = status.getPrimariesList().stream()
        .filter(primary -> primary.getAutomatic() && primary.getFault().isEmpty())
        .map(FailoverCheck::ofStandby);
    return Stream.concat(
            standbys, status.hasVoters() ? ofVoters(status.getVoters()).stream() : Stream.empty())
        .toList();
  }

  private static Finding ofStandby(PrimaryStatus primary) {
    String function = "function '" + primary.getFunction() + "'";
    String last = PrimaryLines.lastFailover(primary)
        .map(text -> " (last failover: " + text + ")")
        .orElse("");
    return primary.getStandby().isEmpty()
        ? FAILOVER.warning(
            function + " has no standby, so its writes are on one disk" + last,
            "start or reconnect another node with storage (docs/failover.md)")
        : FAILOVER.ok(function + " has the standby '" + primary.getStandby() + "'" + last);
  }

  private static List<Finding> ofVoters(VotersStatus voters) {
    List<Finding> findings = new ArrayList<>();
    findings.add(
        voters.getFault().isEmpty()
            ? VOTERS.ok("a majority of the " + voters.getVotersCount() + " voters follows '"
                + voters.getLeader() + "'")
            : VOTERS.fault(
                "no failover is possible, because " + voters.getFault(),
                "start or reconnect the voters. If a majority has lost its disks, see docs/voters.md#a-lost-majority"));
    for (VoterStatus voter : voters.getVotersList()) {
      String name = "voter '" + voter.getName() + "'";
      if (voter.getState() == VoterStatus.State.UNREACHABLE) {
        findings.add(VOTERS.warning(
            name + " is unreachable", "start it with MISO_VOTERS, or replace it (docs/voters.md)"));
      } else if (voter.getState() == VoterStatus.State.WAITING) {
        findings.add(VOTERS.warning(
            name + " does not vote",
            "if this lasts although the others have a majority, check its disk and its log"));
      }
    }
    if (voters.getDifferingNodesCount() > 0) {
      findings.add(VOTERS.warning(
          "MISO_VOTERS differs on " + String.join(", ", voters.getDifferingNodesList()),
          "use the same value on all nodes of the site"));
    }
    return findings;
  }
}
