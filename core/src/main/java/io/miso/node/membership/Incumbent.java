package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.StreamLink;
import java.util.HashMap;
import java.util.Map;

/**
 * The stream of a node whose id another process may claim. That process is either the restarted node or a copy of it. The stream decides: it ends if the node
 * has restarted, and keeps delivering frames if the node still runs.
 */
final class Incumbent {
  /** Fewer frames may have been in flight when the process ended. */
  private static final int FRAMES_OF_A_LIVE_NODE = 3;

  /** Many machines can start from one disk image. */
  private static final int MAX_CLAIMANTS = 1_000;

  private final StreamLink link;
  private final Map<Long, Long> framesAtClaim = new HashMap<>();

  Incumbent(StreamLink link) {
    this.link = link;
  }

  /** Returns true if the node has kept sending since a process first claimed its id. */
  boolean outlives(long process) {
    if (framesAtClaim.size() >= MAX_CLAIMANTS) {
      framesAtClaim.clear();
    }
    long frames = link.framesReceived();
    return frames - framesAtClaim.computeIfAbsent(process, same -> frames) >= FRAMES_OF_A_LIVE_NODE;
  }

  /** Returns the response to a claimant that has to dial again. */
  static PeerFrame undecided() {
    return Frames.goodbye(
        Goodbye.Reason.NOT_READY, "another process with this node id is still connected");
  }
}
