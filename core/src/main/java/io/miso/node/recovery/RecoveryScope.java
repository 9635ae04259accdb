package io.miso.node.recovery;

import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Durability;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.recovery.aside.SetAside;
import io.miso.node.replication.peer.PeerReplication;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of recovery, under one node id. Every part is thread-safe.
 *
 * @param overlay receives the frames about other nodes that arrive during a check
 * @param changeId has the node take a new id
 */
public record RecoveryScope(
    NodeSettings settings,
    NodeClock clock,
    History history,
    FunctionDirectory directory,
    Engine engine,
    Durability durability,
    PeerReplication replication,
    SetAside setAside,
    Mailbox<Consumer<PeersCore>> peers,
    PeersCore.Listeners overlay,
    Runnable changeId) {
  Positions positions() {
    return replication.table().positions();
  }

  /** See {@link Positions.Origin}. */
  long scopeOf(PeerIdentity neighbour) {
    SiteLink link = neighbour.uplink();
    return link == null ? 0 : link.scope(settings.site().name());
  }

  static Grant grantOf(PeerIdentity neighbour) {
    SiteLink link = neighbour.uplink();
    return link == null ? Grant.ALL : link.grant();
  }

  static boolean isParent(PeerIdentity neighbour) {
    return neighbour.uplink() != null && neighbour.uplink().isToParent();
  }

  static boolean isChild(PeerIdentity neighbour) {
    return neighbour.uplink() != null && !neighbour.uplink().isToParent();
  }

  /** Returns null if the replica is absent or damaged. May read the disk. */
  @Nullable
  CrdtHandle intactReplica(CrdtKey key) {
    try {
      return engine.table().get(key);
    } catch (DamagedReplicaException damage) {
      // Storage reports the damage, and a peer's state repairs it.
      return null;
    }
  }
}
