package io.miso.node.replication.legacy;

import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.replication.audit.Verification;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.Optional;
import java.util.TreeSet;

/** Stands in for what a peer of release 0.3.0 lacks. While the peer runs a later release, it changes nothing. Pure. */
public final class LegacyPeer {

  /** Such a peer never issues a token, so it gets one full scan after each of its starts. */
  private static final long TOKEN = 1;

  private final Feeds feeds;
  private final LegacyRounds rounds;
  private boolean isActive;

  public LegacyPeer(
      PeerIdentity peer, Feeds feeds, Copies copies, PeerTraffic traffic, Verification.Link link) {
    this.feeds = feeds;
    this.rounds = new LegacyRounds(feeds, copies, traffic, link);
    this.isActive = !peer.hasPositions();
  }

  /** Returns true if the peer runs release 0.3.0. */
  public boolean isActive() {
    return isActive;
  }

  /** Starts on a new stream. */
  public void attached(PeerIdentity peer) {
    isActive = !peer.hasPositions();
    if (isActive) {
      // The peer does not say whether it has stopped wanting a function in between.
      feeds.rescan();
    }
  }

  /** Takes the place of the peer's reports, after {@link Feeds#peerRow}. */
  public void peerRow(long nowMs) {
    if (isActive) {
      new TreeSet<>(feeds.wanted())
          .forEach(function -> feeds.resume(function, TOKEN, ChangeNumbers.NONE, nowMs));
    }
  }

  /** Returns a frame as the peer reads it, or nothing if the peer does not know its kind. */
  public Optional<PeerFrame> outgoing(PeerFrame frame) {
    if (!isActive) {
      return Optional.of(frame);
    }
    return frame.hasPositionReport()
        ? Optional.empty()
        : Optional.of(LegacyFrames.toMessages(frame));
  }

  /** See {@link LegacyFrames#toRecords}. */
  public PeerFrame incoming(PeerFrame frame) throws MalformedStateException {
    return LegacyFrames.toRecords(frame);
  }

  /** Answers a frame of a comparison that the peer has started. */
  public void take(Digests frame, long nowMs) {
    rounds.take(frame, nowMs);
  }

  public void tick(long nowMs) {
    rounds.tick(nowMs);
  }
}
