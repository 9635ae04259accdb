package io.miso.node.replication.peer;

import static io.miso.grpc.replication.v1.Goodbye.Reason.DUPLICATE_STREAM;
import static io.miso.grpc.replication.v1.Goodbye.Reason.SHUTTING_DOWN;

import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.stream.StreamLink;
import org.jspecify.annotations.Nullable;

/**
 * The stream to one peer, where there is one, how long the peer has been silent on it, and what goes over it. Where two nodes dial each other
 * they keep one stream of two, and the other may end here before the one that stays is there: the peer is waited for meanwhile.
 */
final class StreamInUse {
  private final Liveness liveness;
  private final PeerTraffic traffic;
  private @Nullable StreamLink link;
  private boolean awaitsNext;
  private long nextUntilMs;
  private boolean wasOpen;
  private boolean isStopped;

  StreamInUse(Liveness liveness, PeerTraffic traffic) {
    this.liveness = liveness;
    this.traffic = traffic;
  }

  /** Null where there is no stream. */
  @Nullable
  StreamLink link() {
    return link;
  }

  boolean isOpen() {
    return link != null;
  }

  void opened(StreamLink stream, long nowMs) {
    link = stream;
    awaitsNext = false;
    wasOpen = true;
    isStopped = false;
    liveness.opened(nowMs);
  }

  /** The stream ended; answers whether another one is to take its place. */
  boolean ended(long nowMs) {
    awaitsNext = saidGoodbye(DUPLICATE_STREAM);
    isStopped |= saidGoodbye(SHUTTING_DOWN);
    nextUntilMs = nowMs + Liveness.BETWEEN_STREAMS.toMillis();
    link = null;
    return awaitsNext;
  }

  private boolean saidGoodbye(Goodbye.Reason reason) {
    return link != null
        && link.farewell().map(Goodbye::getReason).filter(reason::equals).isPresent();
  }

  /** No stream is wanted any more. */
  void close() {
    StreamLink open = link;
    link = null;
    awaitsNext = false;
    if (open != null) {
      open.close();
    }
  }

  /** Whether the stream that was to take the place of another one did not come; true once. */
  boolean isNextMissing(long nowMs) {
    boolean isMissing = awaitsNext && nowMs >= nextUntilMs;
    awaitsNext &= !isMissing;
    return isMissing;
  }

  /** Sends a frame where there is a stream for it. */
  void send(PeerFrame frame) {
    if (link != null) {
      traffic.frameSent(frame);
      link.send(frame);
    }
  }

  /** A frame came. */
  void heard(PeerFrame frame, long nowMs) {
    traffic.frameReceived(frame);
    if (frame.hasHeartbeat()) {
      liveness.heartbeat(nowMs);
    } else {
      liveness.heard(nowMs);
    }
  }

  /** The peer was silent for so long that the stream is taken for broken. */
  boolean lost(long nowMs) {
    return liveness.lost(nowMs);
  }

  /** Since the last frame, on this stream or the one before; 0 where there never was one. */
  long silentMs(long nowMs) {
    return wasOpen ? liveness.silentMs(nowMs) : 0;
  }

  /** Whether the peer said that it is stopped, and has not come back. */
  boolean isStopped() {
    return isStopped;
  }

  boolean isEncrypted() {
    return link != null && link.isEncrypted();
  }

  Reachability reachability(long nowMs) {
    if (link == null) {
      return awaitsNext && nowMs < nextUntilMs ? Reachability.REACHABLE : Reachability.UNREACHABLE;
    }
    return liveness.suspected(nowMs) ? Reachability.SUSPECTED : Reachability.REACHABLE;
  }
}
