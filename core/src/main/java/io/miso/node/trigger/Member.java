package io.miso.node.trigger;

import io.miso.grpc.replication.v1.TriggerFrame;
import io.miso.grpc.replication.v1.TriggerReport;
import io.miso.grpc.replication.v1.TriggerReport.Role;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import org.jspecify.annotations.Nullable;

/** The reports that this node and one peer have exchanged about a trigger, on one stream. */
final class Member {
  final PeerLink link;

  /** Null until the peer's first report. */
  private @Nullable TriggerReport theirs;

  private @Nullable TriggerReport sent;

  /** The number of this node's latest barrier at the peer. */
  long barrier;

  /** The position at which this node passes the peer's latest barrier. */
  private long barrierPosition;

  private long passedBarrier;
  private long firstSalt = ContentSalt.NONE;

  Member(PeerLink link) {
    this.link = link;
  }

  NodeId id() {
    return link.identity().id();
  }

  boolean hasReported() {
    return theirs != null;
  }

  TriggerReport report() {
    return theirs == null ? TriggerReport.getDefaultInstance() : theirs;
  }

  boolean is(Role role) {
    return theirs != null && theirs.getRole() == role;
  }

  /** Returns the salt of the first report only once, because it does not cover a later time in which the peer was unreachable. */
  long takeFirstSalt() {
    long salt = firstSalt;
    firstSalt = ContentSalt.NONE;
    return salt;
  }

  void received(TriggerReport report, ChangeNumbers numbers) {
    if (theirs == null) {
      firstSalt = report.getContentSalt();
    }
    if (report.getBarrier() != report().getBarrier()) {
      barrierPosition = numbers.cut();
    }
    theirs = report;
  }

  /** Sends this node's report if it has changed. */
  void send(TriggerReport own, long position) {
    if (own.getRole() == Role.DELIVERING && position >= barrierPosition) {
      passedBarrier = report().getBarrier();
    }
    TriggerReport next = own.toBuilder()
        .setSeenClaim(report().getClaim())
        .setBarrier(barrier)
        .setPassedBarrier(passedBarrier)
        .build();
    if (!next.equals(sent)) {
      sent = next;
      link.send(TriggerFrame.newBuilder().setReport(next));
    }
  }
}
