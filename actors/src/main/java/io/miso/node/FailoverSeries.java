package io.miso.node;

import io.micrometer.core.instrument.Tags;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.VoterStatus;
import io.miso.node.NamingMeters.Series;
import java.util.ArrayList;
import java.util.List;

/** The gauges of the voters, and of the functions with failover. */
final class FailoverSeries {
  private FailoverSeries() {}

  static List<Series> of(StatusResponse status) {
    List<Series> all = new ArrayList<>();
    for (PrimaryStatus primary : status.getPrimariesList()) {
      if (primary.getAutomatic()) {
        Tags function = Tags.of("function", primary.getFunction());
        all.add(new Series(
            "miso.failover.roles",
            "1 for the function's present primary and standby",
            function.and("primary", primary.getNode(), "standby", primary.getStandby())));
        all.add(new Series(
            "miso.failover.last.timestamp.seconds",
            "Unix time of the function's last failover, or 0",
            function,
            primary.getLastFailoverMs() / 1_000));
      }
    }
    if (status.hasVoters()) {
      all.add(new Series(
          "miso.voters.available",
          "1 while this node reaches a leader of the voters",
          Tags.empty(),
          status.getVoters().getFault().isEmpty() ? 1 : 0));
    }
    for (VoterStatus voter : status.getVoters().getVotersList()) {
      all.add(new Series(
          "miso.voter.voting",
          "1 while the voter is reachable and votes",
          Tags.of("voter", voter.getName()),
          voter.getState() == VoterStatus.State.VOTING ? 1 : 0));
    }
    return all;
  }
}
