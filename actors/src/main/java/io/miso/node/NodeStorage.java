package io.miso.node;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Storage;
import io.miso.node.storage.Turns;
import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import java.io.IOException;
import java.util.Optional;

/** Opens what a node kept, in the directory of its settings. */
final class NodeStorage {
  private NodeStorage() {}

  static Turns turns(NodeSettings.Storage settings) {
    return new Turns(settings.directory(), HostName.own());
  }

  /**
   * A storage.
   *
   * @param wasHandedOver whether another node had the directory until now
   */
  record Opened(Storage storage, boolean wasHandedOver) {}

  /**
   * The storage; empty where the node keeps nothing. Blocks while another node is asked for the directory.
   *
   * @param address where this node will serve
   * @param withheld is run where the other one does not give it
   * @throws NodeStartException with a line that says what to do
   */
  static Optional<Opened> open(
      NodeSettings.Storage settings, Address address, NodeClock clock, Runnable withheld) {
    if (settings.mode() == Mode.NONE) {
      return Optional.empty();
    }
    try {
      Turns.Taken taken = settings.takeOver().isZero()
          ? new Turns.Taken(DataDirectory.take(settings.directory()), false)
          : turns(settings).take(address, settings.takeOver(), clock, withheld);
      Storage storage = Storage.open(
          taken.directory(),
          settings.memoryBytes(),
          settings.mode() == Mode.SYNC,
          NodeId.random(),
          clock.millis());
      return Optional.of(new Opened(storage, taken.wasHandedOver()));
    } catch (IOException e) {
      throw new NodeStartException(
          "cannot use the data directory " + settings.directory() + ": " + e.getMessage(), e);
    }
  }
}
