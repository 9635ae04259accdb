package io.miso.node.replication.peer;

import static io.miso.grpc.replication.v1.Goodbye.Reason.DUPLICATE_STREAM;
import static io.miso.grpc.replication.v1.Goodbye.Reason.SHUTTING_DOWN;

import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.shipping.Pacing;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.replication.stream.StreamLink;
import org.jspecify.annotations.Nullable;

/**
 * The current stream to one peer, if any, with its liveness and traffic counts. If two nodes dial
 * each other, they keep only one of the two streams. The other may end before the surviving one is
 * attached, and the peer counts as reachable in between.
 */
final class StreamInUse {
  private final Liveness liveness;
  private final PeerTraffic traffic;
  private final Pacing pacing;
  private final boolean compresses;
  private @Nullable StreamLink link;
  private boolean awaitsNext;
  private long nextUntilMs;
  private boolean wasOpen;
  private boolean wasEncrypted;
  private boolean isStopped;

  StreamInUse(Liveness liveness, PeerTraffic traffic, Pacing pacing, boolean compresses) {
    this.pacing = pacing;
    this.compresses = compresses;
    this.liveness = liveness;
    this.traffic = traffic;
  }

  /** Returns null if there is no stream. */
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

  /** Notes that the stream ended. Returns true if a replacement is expected. */
  boolean ended(long nowMs) {
    wasEncrypted = isEncrypted();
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

  /** Closes the stream, and expects no replacement. */
  void close() {
    StreamLink open = link;
    link = null;
    awaitsNext = false;
    if (open != null) {
      open.close();
    }
  }

  /** Returns true, once, if the expected replacement stream has not arrived in time. */
  boolean isNextMissing(long nowMs) {
    boolean isMissing = awaitsNext && nowMs >= nextUntilMs;
    awaitsNext &= !isMissing;
    return isMissing;
  }

  /** Sends a frame if there is a stream. */
  void send(PeerFrame frame) {
    if (link != null) {
      PeerFrame sent = compresses ? FrameCompression.compress(frame) : frame;
      liveness.sent(frame);
      traffic.frameSent(sent);
      pacing.frameSent(sent.getSerializedSize());
      link.send(sent);
    }
  }

  /** See {@link Liveness#tick}. */
  boolean isHeartbeatDue(long nowMs) {
    return liveness.tick(nowMs);
  }

  /** Records the arrival of a frame. */
  void heard(PeerFrame frame, long nowMs) {
    traffic.frameReceived(frame);
    if (frame.hasHeartbeat()) {
      liveness.heartbeat(nowMs);
    } else {
      liveness.heard(nowMs);
    }
  }

  /** Returns true if the peer has been silent for so long that the stream is considered broken. */
  boolean lost(long nowMs) {
    return liveness.lost(nowMs);
  }

  /**
   * Returns the time since the last frame on this stream or the previous one; 0 if there never was
   * a stream.
   */
  long silentMs(long nowMs) {
    return wasOpen ? liveness.silentMs(nowMs) : 0;
  }

  /** Returns true if the peer announced its shutdown and has not reconnected. */
  boolean isStopped() {
    return isStopped;
  }

  /** Between two streams, the result is that of the earlier one. */
  boolean isEncrypted() {
    return link != null ? link.isEncrypted() : awaitsNext && wasEncrypted;
  }

  Reachability reachability(long nowMs) {
    if (link == null) {
      return awaitsNext && nowMs < nextUntilMs ? Reachability.REACHABLE : Reachability.UNREACHABLE;
    }
    return liveness.suspected(nowMs) ? Reachability.SUSPECTED : Reachability.REACHABLE;
  }
}
