package io.miso.app.status;

import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Table;
import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Lays out the voters. */
public record VoterLines(VotersStatus voters) {
  Table table() {
    Table table = new Table("VOTER", "STATE");
    voters
        .getVotersList()
        .forEach(voter -> table.row(
            voter.getName(),
            state(voter)
                + (voter.getName().equals(voters.getLeader())
                    ? ", leader in term " + voters.getTerm()
                    : "")));
    return table;
  }

  List<String> problems() {
    List<String> lines = new ArrayList<>();
    if (!voters.getFault().isEmpty()) {
      lines.add("NO FAILOVER IS POSSIBLE: " + voters.getFault());
    }
    if (voters.getDifferingNodesCount() > 0) {
      lines.add("MISO_VOTERS differs on " + String.join(", ", voters.getDifferingNodesList()));
    }
    return lines.stream().map(Printable::of).toList();
  }

  /** Returns the members of a JSON object. */
  public Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put(
        "nodes",
        voters.getVotersList().stream()
            .map(voter -> new TreeMap<>(Map.of("name", voter.getName(), "state", state(voter))))
            .toList());
    members.put("leader", voters.getLeader());
    members.put("term", voters.getTerm());
    members.put("fault", voters.getFault());
    members.put("differingNodes", voters.getDifferingNodesList());
    return members;
  }

  private static String state(VoterStatus voter) {
    return voter.getState().name().toLowerCase(Locale.ROOT);
  }
}
