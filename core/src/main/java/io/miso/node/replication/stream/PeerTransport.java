package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import java.util.Optional;
import java.util.function.Function;

/** Opens and accepts streams between nodes: Akka gRPC in production, memory in the simulator. Thread-safe. */
public interface PeerTransport {

  /**
   * Opens a stream and sends its first frame. Failure is reported to
   * {@link StreamHandler#onClosed}.
   *
   * @param hello builds the first frame from the address at which the peer can dial this node
   */
  PeerStream dial(Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler);

  /** Like {@link #dial}, for a stream to the parent site. It uses one connection to exactly this address, and nothing but the frames crosses it. */
  default PeerStream dialUplink(
      Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler) {
    return dial(address, hello, handler);
  }

  /** Returns the limits in this node's own certificate if it is a site's. */
  default Optional<SitePermit> ownPermit() {
    return Optional.empty();
  }

  /**
   * Sets the handler for incoming streams. Called before the first can arrive, and again if another
   * handler takes over.
   */
  void acceptWith(Function<PeerStream, StreamHandler> acceptor);

  /** The address at which a peer can dial this node. */
  Seed ownAddressTowards(Seed peer);
}
