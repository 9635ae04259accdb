package io.miso.node.replication.peer;

import io.miso.node.replication.outbox.DueStates;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.shipping.FetchAnswers;
import io.miso.node.settings.NodeSettings;
import java.util.Optional;

/** How much may be kept for one peer, for the simulator of the cores. */
public final class PeerBounds {
  private PeerBounds() {}

  /** What is more than may be kept at any time. */
  public static Optional<String> beyond(NodeSettings settings, Peer peer) {
    return beyond(settings, peer.occupancy());
  }

  static Optional<String> beyond(NodeSettings settings, Outbox.Occupancy load) {
    if (load.pendingBytes() < 0 || load.pendingBytes() > settings.replication().pendingBytes()) {
      return Optional.of(load.pendingBytes() + " bytes wait");
    }
    if (load.batches() > settings.replication().window()) {
      return Optional.of(load.batches() + " batches are unacknowledged");
    }
    if (load.transfers() > DueStates.MAX_TRANSFERS) {
      return Optional.of(load.transfers() + " transfers are under way");
    }
    if (load.waits() > mostWaits(settings.limits())) {
      return Optional.of(load.waits() + " wait for it");
    }
    return Optional.empty();
  }

  /**
   * What should be with the peer, or forgotten, once all is told and nobody waits.
   *
   */
  public static Optional<String> leftOver(Peer peer) {
    return leftOver(peer.load());
  }

  static Optional<String> leftOver(Outbox.Load load) {
    if (load.unacknowledged() + load.batches() + load.transfers() > 0) {
      return Optional.of("is still to be told of " + load.unacknowledged() + " CRDTs");
    }
    if (load.pendingBytes() != 0) {
      return Optional.of(load.pendingBytes() + " bytes are counted that are not there");
    }
    if (load.waits() > 0) {
      return Optional.of(load.waits() + " wait for what is over");
    }

    return Optional.empty();
  }

  /** One per sync, and per answer that waits for large states. Each function may have a handover, a step or a scan, and a scan for tombstones. */
  static int mostWaits(NodeSettings.Limits limits) {
    return limits.syncs() + 3 * limits.functions() + FetchAnswers.MAX_WAITING;
  }
}
