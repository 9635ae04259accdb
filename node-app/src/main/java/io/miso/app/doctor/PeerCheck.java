package io.miso.app.doctor;

import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Checks whether a node reaches its peers, and whether they accept its changes. */
final class PeerCheck {
  private static final Finding.Check CHECK = new Finding.Check("peers");

  /** Far above a replication interval plus a round trip. */
  private static final Duration LATE = Duration.ofSeconds(10);

  private PeerCheck() {}

  static List<Finding> of(StatusResponse status) {
    List<PeerStatus> peers = status.getPeersList();
    if (peers.isEmpty()) {
      return List.of(CHECK.ok("the node has no peers"));
    }
    List<Finding> findings = new ArrayList<>();
    long reached = 0;
    for (PeerStatus peer : peers) {
      String address = peer.getNode().getAddress();
      String name =
          "'" + peer.getNode().getName() + "'" + (address.isEmpty() ? "" : " at " + address);
      if (peer.getReachability() == Reachability.REACHABLE) {
        reached++;
        reached(peer, name, findings);
      } else {
        boolean holdsTombstones =
            peer.getPositionsList().stream().anyMatch(PeerPosition::getHoldsTombstones);
        findings.add(CHECK.warning(
            name + " is " + peer.getReachability().toString().toLowerCase(Locale.ROOT)
                + (holdsTombstones ? ", and this node keeps tombstones for it" : ""),
            advice(peer)));
      }
    }
    String summary = reached + " of " + peers.size() + " peers are reachable";
    if (reached > 0) {
      findings.add(0, CHECK.ok(summary));
    } else {
      findings.add(
          0,
          CHECK.fault(
              summary, "writes are not replicated until a peer is reachable; see the lines below"));
    }
    return findings;
  }

  private static String advice(PeerStatus peer) {
    String address = peer.getNode().getAddress();
    return address.startsWith("127.")
            || address.startsWith("[::1]")
            || address.startsWith("localhost")
        ? "it advertises a loopback address; if it runs on another machine, set its MISO_NODE_IP and MISO_GRPC_HOST (with certificates: MISO_PEER_HOST)"
        : "check that it is running and that no firewall blocks that port";
  }

  private static void reached(PeerStatus peer, String name, List<Finding> findings) {
    if (peer.getFull()) {
      findings.add(CHECK.warning(
          name + " has a full heap, disk or quota, and refuses new data",
          "run 'miso doctor' there"));
    }
    Duration oldest = Duration.ofMillis(peer.getOldestUnacknowledgedMs());
    if (oldest.compareTo(LATE) > 0) {
      findings.add(CHECK.warning(
          name + " has not acknowledged changes for " + oldest.toSeconds() + " s",
          "check the network link and its log"));
    }
    if (peer.getBatchesUnsent() > 0) {
      findings.add(CHECK.warning(
          "batches that exceeded the frame limit of " + name + ": " + peer.getBatchesUnsent(),
          "raise miso.replication.max-frame-bytes on that peer"));
    }
  }
}
