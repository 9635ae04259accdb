package io.miso.app.doctor;

import io.miso.app.status.SiteLines;
import io.miso.app.terminal.Launcher;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.Entry;
import io.miso.node.site.SiteOverview.Relation;
import io.miso.node.site.SiteOverview.State;
import java.util.ArrayList;
import java.util.List;

/** Checks whether a node's site reaches its parent, and which sites below it are offline or behind. */
final class SiteCheck {
  private static final Finding.Check CHECK = new Finding.Check("sites");
  private static final int MAX_NAMED = 10;

  private static final String WHEN_BEHIND =
      "if that lasts, check the link, and MISO_UPLINK_BANDWIDTH and MISO_UPLINK_INTERVAL in the child site";

  private SiteCheck() {}

  static List<Finding> of(SiteStatus status) {
    SiteOverview overview = SiteOverview.of(status);
    if (overview.sites().isEmpty()) {
      return List.of(CHECK.ok("the site '" + overview.name() + "' has no parent and no children"));
    }
    List<Finding> findings = new ArrayList<>();
    Entry first = overview.sites().get(0);
    if (first.relation() == Relation.PARENT) {
      findings.addAll(ofParent(first, status.getUplinkFault()));
    }
    if (!overview.below().isEmpty()) {
      findings.add(CHECK.ok(new SiteLines(status).summary()));
      findings.addAll(ofSitesBelow(overview));
    }
    return findings;
  }

  private static List<Finding> ofParent(Entry parent, String uplinkFault) {
    String name = parent.site().getName();
    String what = "the parent site " + (name.isEmpty() ? "" : "'" + name + "' ") + "is "
        + SiteLines.state(parent);
    String noUplink = "this node has no uplink (" + uplinkFault + ")";
    if (parent.state() == State.OFFLINE) {
      return List.of(
          uplinkFault.isEmpty()
              ? CHECK.fault(
                  what, "changes stay in this site; run doctor on a node with MISO_UPLINKS")
              : CHECK.fault(what + ", and " + noUplink, advice(uplinkFault)));
    }
    if (parent.site().getReadableList().isEmpty()
        && parent.site().getReadableKeysList().isEmpty()) {
      return List.of(
          CHECK.fault(
              what + ", but exchanges no object with this site",
              "correct MISO_SITE_PREFIXES or MISO_SITE_KEYS; the site's certificate allows none of them"));
    }
    if (parent.state() == State.BEHIND
        && parent.site().getLinksList().stream().anyMatch(PeerStatus::getFull)) {
      return List.of(CHECK.fault(
          what + ": it refuses this site's data",
          "run 'miso status' there; its heap, its disk or a quota is full. The data waits here"));
    }
    Finding state =
        parent.state() == State.BEHIND ? CHECK.warning(what, WHEN_BEHIND) : CHECK.ok(what);
    return uplinkFault.isEmpty()
        ? List.of(state)
        : List.of(
            state,
            CHECK.warning(noUplink + ", but another node of its site has", advice(uplinkFault)));
  }

  /** The fault is the node's own description of its last attempt. */
  private static String advice(String uplinkFault) {
    if (uplinkFault.contains("certificate")) {
      return "check that each node's certificate is for its MISO_SITE, and that both sites trust the same CA";
    }
    if (uplinkFault.contains("not an SSL/TLS record")) {
      return "that port does not use TLS; name the parent's peer port in MISO_UPLINKS";
    }
    if (uplinkFault.contains("closed for unknown reason")) {
      return "if the parent uses certificates, set MISO_SECURITY_DIR on this node; otherwise check the proxies on the way";
    }
    if (uplinkFault.contains("without sites")) {
      return "upgrade the nodes of the parent site";
    }
    return uplinkFault.contains("it reported")
        ? "the parent closed the uplink; correct the cause that it reported. The node keeps dialling"
        : "check that the parent is running and that no firewall blocks that port. The node keeps dialling";
  }

  private static List<Finding> ofSitesBelow(SiteOverview overview) {
    List<Entry> troubled =
        overview.below().stream().filter(Entry::needsAttention).toList();
    List<Finding> findings = new ArrayList<>();
    for (Entry site : troubled.subList(0, Math.min(MAX_NAMED, troubled.size()))) {
      findings.add(CHECK.warning(
          "'" + site.path() + "' is " + SiteLines.state(site),
          site.state() == State.BEHIND
              ? WHEN_BEHIND
              : "it catches up when it reconnects; run doctor on one of its nodes"));
    }
    if (troubled.size() > MAX_NAMED) {
      findings.add(CHECK.warning(
          "further sites that are offline or behind: " + (troubled.size() - MAX_NAMED),
          "'" + Launcher.command() + " status --json' lists all"));
    }
    return findings;
  }
}
