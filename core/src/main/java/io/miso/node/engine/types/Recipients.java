package io.miso.node.engine.types;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The nodes to which an update of a bounded counter can move rights.
 *
 * @param ownName the name of this node
 * @param peersNamed returns the peers that a name can refer to
 * @param accepted the ids under which peers have just agreed to receive rights
 * @param runners those of the accepted ids whose nodes run the function
 */
public record Recipients(
    String ownName,
    Function<String, List<NodeId>> peersNamed,
    Map<NodeId, ReplicaId> accepted,
    List<ReplicaId> runners) {

  /** For a node without peers. */
  public static final Recipients NONE = new Recipients("", name -> List.of(), Map.of(), List.of());
}
