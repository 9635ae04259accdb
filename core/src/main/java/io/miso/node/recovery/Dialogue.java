package io.miso.node.recovery;

import io.miso.grpc.replication.v1.HistoryMessage;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests and responses of a history check over one stream. Each side has one request open. Frames may be lost, duplicated or reordered. Pure except
 * that it writes frames; time is an input.
 */
final class Dialogue {
  /** A request is repeated after this many times the latest round trip, so that repetitions do not congest a slow link. */
  private static final int ROUND_TRIPS_PER_RESEND = 3;

  private final StreamLink link;
  private final long minResendMs;
  private final long maxSilenceMs;
  private final long bytesPerSecond;
  private final boolean compresses;
  private long lastNumber;
  private @Nullable HistoryMessage open;
  private long askedMs;
  private long resendMs;
  private long nextSendMs;
  private long pausedUntilMs = Long.MIN_VALUE;
  private long theirNumber;
  private @Nullable HistoryMessage response;
  private long heardMs;
  private long sentMs;

  Dialogue(StreamLink link, @Nullable SiteLink uplink, NodeSettings.Peers settings, long nowMs) {
    this.link = link;
    this.minResendMs = settings.heartbeatInterval().toMillis();
    this.maxSilenceMs = Math.max(
        Liveness.untilLost(settings.acceptablePause()).toMillis(),
        uplink == null ? 0 : uplink.terms().timeout().toMillis());
    this.bytesPerSecond = uplink == null ? 0 : uplink.terms().bytesPerSecond();
    this.compresses = uplink != null && uplink.terms().compresses();
    this.resendMs = minResendMs;
    this.heardMs = nowMs;
    this.sentMs = nowMs;
  }

  void ask(HistoryMessage.Builder request, long nowMs) {
    assert open == null : "a request is still open";
    open = request.setNumber(++lastNumber).build();
    askedMs = Math.max(nowMs, pausedUntilMs);
    nextSendMs = askedMs;
    sendIfDue(nowMs);
  }

  /** Responds to the latest request. */
  void respond(HistoryMessage.Builder content, long nowMs) {
    response = content.setNumber(theirNumber).build();
    send(response, nowMs);
  }

  /** Returns true for the neighbour's next request, and for the response to the open one. */
  boolean accept(HistoryMessage message, long nowMs) {
    heardMs = nowMs;
    return switch (message.getContentCase()) {
      case INTRODUCTION, PAGE, CONCLUSION -> acceptRequest(message.getNumber(), nowMs);
      case RECOLLECTION -> acceptResponse(message, HistoryMessage::hasIntroduction, nowMs);
      case PAGE_ANSWER -> acceptResponse(message, HistoryMessage::hasPage, nowMs);
      case CONCLUDED -> acceptResponse(message, HistoryMessage::hasConclusion, nowMs);
      case CONTENT_NOT_SET -> false;
    };
  }

  private boolean acceptRequest(long number, long nowMs) {
    if (number == theirNumber + 1 && (theirNumber == 0 || response != null)) {
      theirNumber = number;
      response = null;
      return true;
    }
    if (number == theirNumber && response != null) {
      send(response, nowMs);
    }
    return false;
  }

  private boolean acceptResponse(
      HistoryMessage message, Predicate<HistoryMessage> isRequest, long nowMs) {
    boolean isAwaited =
        open != null && open.getNumber() == message.getNumber() && isRequest.test(open);
    if (isAwaited) {
      open = null;
      resendMs =
          Math.max(minResendMs, Math.min(maxSilenceMs, ROUND_TRIPS_PER_RESEND * (nowMs - askedMs)));
    }
    return isAwaited;
  }

  /** Repeats the open request, sends a keepalive, or abandons a silent stream. */
  void tick(long nowMs) {
    if (nowMs - heardMs > maxSilenceMs) {
      link.abandon(new TimeoutException("no frame received for " + (nowMs - heardMs) + " ms"));
      return;
    }
    sendIfDue(nowMs);
    if (nowMs - sentMs >= minResendMs) {
      send(HistoryMessage.getDefaultInstance(), nowMs);
    }
  }

  private void sendIfDue(long nowMs) {
    if (open != null && nowMs >= nextSendMs) {
      int bytes = send(open, nowMs);
      if (bytesPerSecond > 0 && open.hasPage()) {
        pausedUntilMs = nowMs + 1000L * bytes / bytesPerSecond;
      }
      // Only pages are large enough to need a backoff.
      nextSendMs = Math.max(nowMs, pausedUntilMs)
          + (open.hasPage()
              ? Math.max(resendMs, ROUND_TRIPS_PER_RESEND * (nowMs - askedMs))
              : minResendMs);
    }
  }

  private int send(HistoryMessage message, long nowMs) {
    PeerFrame plain = PeerFrame.newBuilder().setHistory(message).build();
    PeerFrame frame = compresses ? FrameCompression.compress(plain) : plain;
    sentMs = nowMs;
    link.send(frame);
    return frame.getSerializedSize();
  }
}
