package io.miso.node;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Storage;
import io.miso.node.storage.Turns;
import io.miso.node.storage.space.Reserve;
import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import java.io.IOException;
import java.util.Optional;

/** Opens a node's storage in the configured data directory. */
final class NodeStorage {
  private NodeStorage() {}

  static Turns turns(NodeSettings.Storage settings) {
    return new Turns(settings.directory(), HostName.own());
  }

  /**
   * An opened storage.
   *
   * @param wasHandedOver whether another node owned the directory until now
   */
  record Opened(Storage storage, boolean wasHandedOver) {}

  /**
   * Opens the storage, or returns empty in storage mode {@code none}. Blocks while it waits for a
   * handover.
   *
   * @param address the address at which this node will serve
   * @param withheld runs if the current owner does not hand the directory over
   * @throws NodeStartException with a message that says what to do
   */
  static Optional<Opened> open(
      NodeSettings.Storage settings, Address address, NodeClock clock, Runnable withheld) {
    if (settings.mode() == Mode.NONE) {
      return Optional.empty();
    }
    try {
      new Reserve(settings.directory()).releaseForStart();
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
