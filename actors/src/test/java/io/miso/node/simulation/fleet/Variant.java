package io.miso.node.simulation.fleet;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.table.Replication;
import io.miso.node.operation.Update;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.simulation.core.Violation;
import io.miso.node.site.SitePermit;
import java.util.List;
import java.util.Optional;

/** The places at which a test can break a fleet, to show that a check notices. */
interface Variant {
  Variant SOUND = new Variant() {};

  Variant BY_KEYS = new Variant() {
    @Override
    public boolean splitsByKeys() {
      return true;
    }
  };

  /** Returns the frames that arrive for one that was sent on an uplink. */
  default List<PeerFrame> onUplink(PeerFrame sent) {
    return List.of(sent);
  }

  /** Returns the limits that a parent finds in a child's certificate. */
  default Optional<SitePermit> childPermit(Optional<SitePermit> real) {
    return real;
  }

  /** Returns true to store each object as keys of one Redis database, and to grant those. */
  default boolean splitsByKeys() {
    return false;
  }

  default Replication replication(Replication sound) {
    return sound;
  }

  /** Returns the messages that a subscriber gets. */
  default List<Message> messages(List<Message> received) {
    return received;
  }

  /** Returns the update that a node applies. */
  default Update update(Update requested) {
    return requested;
  }

  default void violated(Violation violation) {
    throw violation;
  }
}
