package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.settings.NodeSettings.Peers;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Detects the failure of a peer from how long it has been silent. Pure: time is an input.
 *
 * <p>Any frame ends a silence, but only heartbeats train the detector. They are sent at a fixed
 * interval regardless of other traffic, so their jitter is that of the link. Batches come in
 * bursts, sometimes ten milliseconds apart and sometimes not at all; a detector trained on them
 * would suspect every idle peer. The detector judges the time since the last frame of any kind.
 *
 * <p>Each stream gets a new detector. The statistics of a broken connection say little about the
 * next one, and the gap between the two is not a heartbeat interval.
 */
public sealed class Liveness permits UplinkLiveness {
  /** How long to wait for a replacement stream. It is longer than a Hello takes to arrive. */
  public static final Duration BETWEEN_STREAMS = Duration.ofSeconds(1);

  private static final int PAUSES_UNTIL_LOST = 2;
  private static final int HEARTBEATS_UNTIL_KNOWN = 3;

  /** Learns from heartbeats how long a silence may be. */
  public interface Detector {
    /** A heartbeat came, or the stream opened. */
    void heartbeat(long nowMs);

    /** Returns true if a silence of this length makes the peer suspect. */
    boolean suspects(long silentMs);
  }

  private final Supplier<Detector> detectors;
  private final long untilLostMs;
  private Detector detector;
  private long lastFrameMs;

  public Liveness(Supplier<Detector> detectors, Duration acceptablePause) {
    this.detectors = detectors;
    this.untilLostMs = untilLost(acceptablePause).toMillis();
    this.detector = detectors.get();
  }

  /** Returns the length of silence after which a stream is considered broken. */
  public static Duration untilLost(Duration acceptablePause) {
    return acceptablePause.multipliedBy(PAUSES_UNTIL_LOST);
  }

  /**
   * Returns how long it takes until the whole node knows that a silent stream is broken. The loss
   * is detected at a heartbeat, and then propagated.
   */
  public static Duration untilLossIsKnown(Peers settings) {
    return untilLost(settings.acceptablePause())
        .plus(settings.heartbeatInterval().multipliedBy(HEARTBEATS_UNTIL_KNOWN));
  }

  /** The stream opened. */
  public void opened(long nowMs) {
    detector = detectors.get();
    heartbeat(nowMs);
  }

  /** A frame was sent. */
  public void sent(PeerFrame frame) {}

  /** Runs at each heartbeat interval. Returns true if a heartbeat is to be sent. */
  public boolean tick(long nowMs) {
    return true;
  }

  /** A heartbeat came. */
  public void heartbeat(long nowMs) {
    detector.heartbeat(nowMs);
    heard(nowMs);
  }

  /** Any other frame came. */
  public void heard(long nowMs) {
    lastFrameMs = nowMs;
  }

  public long silentMs(long nowMs) {
    return nowMs - lastFrameMs;
  }

  /**
   * Returns true if the peer is suspected. Callers then do not wait for it until its next frame.
   */
  public boolean suspected(long nowMs) {
    return detector.suspects(silentMs(nowMs));
  }

  /**
   * Returns true if the stream is considered broken, regardless of the transport and the detector.
   */
  public boolean lost(long nowMs) {
    return silentMs(nowMs) > untilLostMs;
  }
}
