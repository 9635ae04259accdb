package io.miso.node.voting;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterRevision;
import io.miso.grpc.replication.v1.VotingMessage;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.StreamLink;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** One stream to a node of this site, with that node's latest announcement. Only the voter's actor uses it. */
final class VoterLink {
  /** Below the interval of a resting leader, so that announcements accompany its heartbeats. */
  private static final long ANNOUNCEMENT_INTERVAL_MS = 900;

  private static final long MAX_SILENCE_MS = 3_000;

  private final String name;
  private final StreamLink stream;
  private final NodeClock clock;
  private @Nullable VoterAnnouncement received;
  private @Nullable VoterAnnouncement sent;
  private boolean sentAsResponsive;
  private long receivedMs;
  private long sentMs;

  VoterLink(String name, StreamLink stream, NodeClock clock) {
    this.name = name;
    this.stream = stream;
    this.clock = clock;
    this.receivedMs = clock.steadyMillis();
  }

  String name() {
    return name;
  }

  boolean hasAnnounced() {
    return received != null;
  }

  VoterAnnouncement state() {
    return received == null ? VoterAnnouncement.getDefaultInstance() : received;
  }

  /** Returns true if the first announcement may be on its way. A node without MISO_VOTERS sends none. */
  boolean isAwaited() {
    return !hasAnnounced() && !isSilent();
  }

  /** Returns true if announcements arrive in both directions. */
  boolean isReachable() {
    return !isSilent() && state().getHearsReceiver();
  }

  private boolean isSilent() {
    return clock.steadyMillis() - receivedMs > MAX_SILENCE_MS;
  }

  boolean leads() {
    return state().hasLeader() && state().getLeader().getId().equals(state().getSelf());
  }

  void announced(VoterAnnouncement state) {
    received = state;
    receivedMs = clock.steadyMillis();
  }

  /** Sends this node's state if it has changed. If either node is a voter, it also repeats the state periodically. */
  void announce(VoterAnnouncement own, Collection<VoterRevision> seen) {
    boolean isResponsive = hasAnnounced() && !isSilent();
    boolean isDue = clock.steadyMillis() - sentMs >= ANNOUNCEMENT_INTERVAL_MS
        && (isOfVoter(own) || isOfVoter(state()));
    if (isDue || !own.equals(sent) || (isResponsive && !sentAsResponsive)) {
      sent = own;
      sentAsResponsive = isResponsive;
      sentMs = clock.steadyMillis();
      send(VotingMessage.newBuilder()
          .setAnnouncement(own.toBuilder().setHearsReceiver(isResponsive).addAllSeen(seen)));
    }
  }

  private static boolean isOfVoter(VoterAnnouncement state) {
    return state.getRunsRaft()
        || state.getConfiguredList().contains(state.getSelf().getName());
  }

  void send(VotingMessage.Builder message) {
    stream.send(PeerFrame.newBuilder().setVoting(message).build());
  }
}
