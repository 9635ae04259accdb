package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The side effects of spreading and transferring one counter's rights. Each callback runs later, as a message to the counter's actor. */
public interface SpreadEffects {

  /** Requests rights. The callback runs once the response is joined, or if the peer is unreachable. */
  void request(RightsQuestion question, Runnable answered);

  /** Sends a peer the state. The callback receives the id under which the peer accepts rights, or null. */
  void invite(NodeId peer, Consumer<@Nullable ReplicaId> answered);

  /** Runs an action after a delay. It replaces the earlier action of the same owner. */
  void schedule(Object owner, long delayMs, Runnable action);

  /** Returns the participants in this site, reachable or not. */
  Participants participants();

  OtherSites otherSites();

  /** Returns the peers that a name can refer to. */
  List<NodeId> peersNamed(String name);

  String ownName();

  /** Resumes the operations that wait. */
  void resume();
}
