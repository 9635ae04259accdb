package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.site.SiteLink;

/**
 * Detects the failure of an uplink, which cannot afford a heartbeat every second. An end that gets no response to a request asks for a heartbeat, and so
 * does the child after a long silence of either end. Pure: time is an input.
 */
public final class UplinkLiveness extends Liveness {
  private static final long NOT_WAITING = Long.MAX_VALUE;

  private static final Detector NO_DETECTOR = new Detector() {
    @Override
    public void heartbeat(long nowMs) {
      // Heartbeats have no regular interval to learn.
    }

    @Override
    public boolean suspects(long silentMs) {
      return false;
    }
  };

  private final boolean isChild;
  private final long heartbeatMs;
  private final long timeoutMs;

  /** The last tick or frame before the first request that has had no response. */
  private long waitingSinceMs = NOT_WAITING;

  private long latestMs;

  /** The parent judges by the frames that it gets, and not all of its own need a response. */
  private long sentMs;

  private boolean hasAsked;

  public UplinkLiveness(SiteLink link) {
    super(() -> NO_DETECTOR, link.terms().timeout());
    this.isChild = link.isToParent();
    this.heartbeatMs = link.terms().heartbeatInterval().toMillis();
    this.timeoutMs = link.terms().timeout().toMillis();
  }

  @Override
  public void opened(long nowMs) {
    super.opened(nowMs);
    sentMs = nowMs;
  }

  @Override
  public void heard(long nowMs) {
    super.heard(nowMs);
    latestMs = nowMs;
    waitingSinceMs = NOT_WAITING;
    hasAsked = false;
  }

  @Override
  public void sent(PeerFrame frame) {
    sentMs = latestMs;
    if (expectsResponse(frame)) {
      waitingSinceMs = Math.min(waitingSinceMs, latestMs);
    }
  }

  private static boolean expectsResponse(PeerFrame frame) {
    return switch (frame.getFrameCase()) {
      case HEARTBEAT -> frame.getHeartbeat().getWantsReply();
      case BATCH,
          FUNCTION_ROW,
          FETCH_REQUEST,
          SUMMARY_REQUEST,
          RIGHTS_REQUEST,
          RIGHTS_INVITATION,
          RELAY_REQUEST,
          BROADCAST -> true;
      default -> false;
    };
  }

  @Override
  public boolean tick(long nowMs) {
    latestMs = nowMs;
    boolean asks = !hasAsked
        && (waitedMs(nowMs) > timeoutMs / 4
            || (isChild && Math.max(silentMs(nowMs), nowMs - sentMs) >= heartbeatMs));
    hasAsked |= asks;
    return asks;
  }

  private long waitedMs(long nowMs) {
    return waitingSinceMs == NOT_WAITING ? 0 : nowMs - waitingSinceMs;
  }

  @Override
  public boolean suspected(long nowMs) {
    return hasAsked && waitedMs(nowMs) > timeoutMs * 3 / 4;
  }

  @Override
  public boolean lost(long nowMs) {
    return (hasAsked && waitedMs(nowMs) >= timeoutMs)
        || (!isChild && silentMs(nowMs) > heartbeatMs + timeoutMs);
  }
}
