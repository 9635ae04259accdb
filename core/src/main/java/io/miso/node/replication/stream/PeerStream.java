package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.site.SitePermit;
import java.util.Optional;

/** One open stream to a peer. Thread-safe. */
public interface PeerStream {

  /** Sends a frame after those sent before. A peer that does not read makes the bounded queue overflow, which closes the stream. */
  void send(PeerFrame frame);

  /** Sends the queued frames, then closes. Does nothing if the stream is already closed. */
  void close();

  /** Returns true if the peer is authenticated and the stream is encrypted. */
  default boolean isEncrypted() {
    return false;
  }

  /**
   * Returns the limits in the peer's certificate if it is a site's, and nothing if it is a node's of the whole cluster or the stream is not
   * authenticated. The result is valid once the first frame has arrived.
   */
  default Optional<SitePermit> permit() {
    return Optional.empty();
  }

  /** Describes the remote end, for logs. */
  String remote();
}
