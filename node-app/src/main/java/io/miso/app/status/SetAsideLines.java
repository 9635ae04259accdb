package io.miso.app.status;

import io.miso.app.terminal.Plural;
import io.miso.grpc.node.v1.SetAsideStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the values that a node has set aside or kept during a recovery. */
public record SetAsideLines(SetAsideStatus status) {
  public static final String REMEDY =
      "list them with 'miso set-aside', then add --restore or --discard";
  public static final String KEPT_REMEDY =
      "check the values that 'miso set-aside' lists as kept, then add --dismiss-kept";

  public String values() {
    return Plural.of(status.getValues(), "value") + " that a peer may have deleted, in "
        + status.getDirectory();
  }

  public String kept() {
    return (status.getKeptMore() ? "more than " : "") + Plural.of(status.getKept(), "value")
        + " of which a peer may have deleted a part";
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (status.getValues() > 0) {
      lines.add("set aside  " + values() + "; " + REMEDY);
    }
    if (status.getKept() > 0) {
      lines.add("kept       " + kept() + "; " + KEPT_REMEDY);
      status.getKeptExamplesList().forEach(example -> lines.add("           " + example));
    }
    return lines;
  }

  Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("values", status.getValues());
    members.put("directory", status.getDirectory());
    members.put("kept", status.getKept());
    members.put("keptMore", status.getKeptMore());
    members.put("keptExamples", status.getKeptExamplesList());
    return members;
  }
}
