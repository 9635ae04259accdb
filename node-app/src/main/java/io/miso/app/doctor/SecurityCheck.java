package io.miso.app.doctor;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.node.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks which clients a node serves without authentication, and when its certificate expires. */
final class SecurityCheck {
  private static final Finding.Check CHECK = new Finding.Check("security");
  private static final Duration SOON = Duration.ofDays(30);

  private SecurityCheck() {}

  static List<Finding> of(StatusResponse status, Instant now) {
    SecurityStatus security = status.getSecurity();
    if (security.getExposed()) {
      return List.of(
          CHECK.warning(
              "any client that can reach the node can read and change all data",
              "set MISO_SECURITY_DIR, or MISO_OPEN_TO=peers,functions if the network is trusted (docs/security.md)"));
    }
    if (security.getCertificateEndsMs() == 0) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    Duration left = Duration.between(now, Instant.ofEpochMilli(security.getCertificateEndsMs()));
    if (left.isNegative()) {
      findings.add(CHECK.fault(
          "the node's certificate or its CA has expired, so peers reject the node",
          "replace it in MISO_SECURITY_DIR; no restart is needed"));
    } else if (left.compareTo(SOON) < 0) {
      findings.add(CHECK.warning(
          "the node's certificate or its CA expires in " + left.toDays() + " days",
          "replace it in MISO_SECURITY_DIR; no restart is needed"));
    }
    long plain = status.getPeersList().stream()
        .filter(peer -> peer.getReachability() == Reachability.REACHABLE)
        .filter(peer -> !peer.getEncrypted())
        .map(PeerStatus::getNode)
        .count();
    if (plain > 0) {
      findings.add(CHECK.warning(
          "peers without a certificate: " + plain,
          "give them certificates, then remove 'peers' from MISO_OPEN_TO"));
    }
    if (security.getUnprovenCount() > 0) {
      findings.add(
          CHECK.warning(
              "functions served without a valid token: " + security.getUnprovenCount(),
              "give them tokens ('miso status' lists them), then remove 'functions' from MISO_OPEN_TO"));
    }
    if (findings.isEmpty()) {
      findings.add(
          CHECK.ok("the node's certificate is valid for another " + left.toDays() + " days"));
    }
    return findings;
  }
}
