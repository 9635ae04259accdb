package io.miso.app.status;

import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Table;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.UnsafeUse;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lays out the primaries of functions, and the uses of keys that need one. */
public final class PrimaryLines {
  private PrimaryLines() {}

  static Table table(List<PrimaryStatus> primaries) {
    if (primaries.stream().anyMatch(PrimaryStatus::getAutomatic)) {
      return failoverTable(primaries);
    }
    Table table = new Table("FUNCTION", "PRIMARY", ">EPOCH", "STATE");
    primaries.forEach(
        each -> table.row(each.getFunction(), each.getNode(), each.getEpoch(), state(each)));
    return table;
  }

  private static Table failoverTable(List<PrimaryStatus> primaries) {
    Table table = new Table(
        "FUNCTION", "PRIMARY", ">EPOCH", "STANDBY", "CANDIDATES", "LAST FAILOVER", "STATE");
    primaries.forEach(each -> table.row(
        each.getFunction(),
        orElse(each.getNode(), "-"),
        each.getEpoch(),
        orElse(each.getStandby(), each.getAutomatic() ? "NONE" : "(manual)"),
        orElse(String.join(",", each.getCandidatesList()), "-"),
        lastFailover(each).orElse("-"),
        state(each)));
    return table;
  }

  private static String orElse(String text, String ifEmpty) {
    return text.isEmpty() ? ifEmpty : text;
  }

  /** Returns the time of the last failover, and the primary that it replaced. */
  public static Optional<String> lastFailover(PrimaryStatus primary) {
    return primary.getLastFailoverMs() == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(primary.getLastFailoverMs() / 1_000) + " from "
            + primary.getLastFailoverFrom());
  }

  private static String state(PrimaryStatus primary) {
    if (!primary.getFault().isEmpty()) {
      return "UNAVAILABLE: " + primary.getFault();
    }
    return (primary.getServesHere() ? "served here" : "relayed")
        + (primary.getCatchingUpCount() == 0
            ? ""
            : "; catching up: " + String.join(",", primary.getCatchingUpList()));
  }

  static String sentence(PrimaryStatus primary) {
    return Printable.of("function '" + primary.getFunction() + "' has "
        + (primary.getNode().isEmpty()
            ? "no primary"
            : "the primary '" + primary.getNode() + "', epoch " + primary.getEpoch()));
  }

  static Table unsafeTable(List<UnsafeUse> uses) {
    Table table = new Table("FUNCTION", "KEY", "USED AS", "ALSO ON", "REMEDY");
    uses.forEach(use -> table.row(
        use.getFunction(), use.getKey(), use.getPattern(), use.getPeer(), use.getRemedy()));
    return table;
  }

  /** Returns a primary as the members of a JSON object. */
  public static Map<String, Object> members(PrimaryStatus primary) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("function", primary.getFunction());
    members.put("primary", primary.getNode());
    members.put("epoch", primary.getEpoch());
    members.put("servesHere", primary.getServesHere());
    members.put("fault", primary.getFault());
    members.put("automatic", primary.getAutomatic());
    members.put("standby", primary.getStandby());
    members.put("candidates", primary.getCandidatesList());
    members.put("catchingUp", primary.getCatchingUpList());
    members.put("lastFailoverMs", primary.getLastFailoverMs());
    members.put("lastFailoverFrom", primary.getLastFailoverFrom());
    return members;
  }

  /** Returns an unsafe use as the members of a JSON object. */
  public static Map<String, Object> members(UnsafeUse use) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("function", use.getFunction());
    members.put("key", use.getKey());
    members.put("pattern", use.getPattern());
    members.put("peer", use.getPeer());
    members.put("remedy", use.getRemedy());
    return members;
  }
}
