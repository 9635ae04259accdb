package io.miso.app.doctor;

import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.UnsafeUse;
import io.miso.node.primary.PrimaryCommands;
import java.util.ArrayList;
import java.util.List;

/** Checks that each primary serves, and that no other function needs one. */
final class PrimaryCheck {
  private static final Finding.Check CHECK = new Finding.Check("primary");

  private PrimaryCheck() {}

  static List<Finding> of(StatusResponse status) {
    List<Finding> findings = new ArrayList<>();
    for (PrimaryStatus primary : status.getPrimariesList()) {
      findings.add(of(primary, status));
      status.getSite().getChildrenList().stream()
          .filter(child -> !primary.getAutomatic() && edits(child, primary.getFunction()))
          .findFirst()
          .ifPresent(child -> findings.add(of(primary, child)));
    }
    status.getRedis().getUnsafeUsesList().forEach(use -> findings.add(of(use)));
    return findings;
  }

  /** Concurrent entries of a stream all stay, so a site that only appends needs no primary. */
  private static boolean edits(NeighbourSite child, String function) {
    return !child.getAppendOnlyFunctionsList().contains(function)
        && child.getFunctionsList().contains(function)
        && child.getWritableCount() + child.getWritableKeysCount() > 0;
  }

  private static Finding of(PrimaryStatus primary, NeighbourSite child) {
    return CHECK.warning(
        "the site '" + child.getName() + "' writes to function '" + primary.getFunction()
            + "' without asking its primary",
        "keep locks and queues outside the prefixes that the site may write, or leave the function out of its certificate");
  }

  private static Finding of(PrimaryStatus primary, StatusResponse status) {
    String function = "function '" + primary.getFunction() + "'";
    return primary.getFault().isEmpty()
        ? CHECK.ok(function + " is served by '" + primary.getNode() + "'")
        : CHECK.fault(
            function + " is unavailable, because " + primary.getFault(), remedy(primary, status));
  }

  /** A takeover from a running node would leave two primaries. */
  private static String remedy(PrimaryStatus primary, StatusResponse status) {
    if (primary.getAutomatic()) {
      return "start or reconnect its primary or standby, a second node with data, and a majority of the voters (docs/failover.md)";
    }
    String own = status.getNode().getName();
    boolean isRunning = own.equals(primary.getNode())
        || status.getPeersList().stream()
            .anyMatch(peer -> peer.getNode().getName().equals(primary.getNode())
                && peer.getReachability() == PeerStatus.Reachability.REACHABLE);
    return isRunning
        ? "if this lasts, see the log of '" + primary.getNode() + "' (docs/primary.md)"
        : "start or reconnect the primary. If it is down, take over with '"
            + PrimaryCommands.takeOver(primary.getNode(), own) + "' (docs/primary.md)";
  }

  private static Finding of(UnsafeUse use) {
    return CHECK.warning(
        "clients of this node and of '" + use.getPeer() + "' use key '" + use.getKey()
            + "' of function '" + use.getFunction() + "' as a " + use.getPattern()
            + ", which is not safe without a primary",
        "run " + use.getRemedy());
  }
}
