package io.miso.node.membership;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of node discovery that both ends of an uplink use. Only its actor may call the callbacks.
 *
 * @param actor runs a task in that actor; thread-safe
 * @param farewell the last frame when this node stops
 */
record UplinkScope(
    OverlayScope node,
    UplinkHandshake handshake,
    Notices notices,
    Membership.Effects effects,
    Executor actor,
    PeerFrame farewell) {

  /** The queue and a scan of an uplink wait this long for its return. After that, a new scan finds what it has missed. */
  private static final Duration QUEUE_KEPT = Duration.ofMinutes(10);

  /** Frees the other end's actor after a while, unless it has returned. */
  void removeLater(String siteKey, NodeId other, BooleanSupplier hasReturned) {
    effects.later(List.of("uplink", siteKey, other), QUEUE_KEPT, () -> {
      if (!hasReturned.getAsBoolean()) {
        remove(siteKey, other);
      }
    });
  }

  void remove(String siteKey, NodeId other) {
    node.peers().tell(peers -> peers.removeUplink(siteKey, other));
  }

  /** Describes why a stream ended. */
  static String cause(StreamLink link, @Nullable Throwable cause) {
    String text = link.farewell()
        .map(goodbye -> "it reported: " + goodbye.getDetail())
        .orElseGet(() -> Causes.describe(cause))
        .replaceAll("(SSL/TLS record): \\p{XDigit}+", "$1") // Netty appends a hex dump
        .replaceAll("\\p{Cntrl}", "?");
    return text.substring(0, Math.min(text.length(), 2 * NodeSettings.LONGEST_NODE_NAME));
  }
}
