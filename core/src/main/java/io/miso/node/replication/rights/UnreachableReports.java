package io.miso.node.replication.rights;

import com.google.protobuf.ByteString;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The nodes that this one has reported to a peer as unreachable. The peer asks them for no rights until it hears of their return. */
final class UnreachableReports {
  private final Predicate<NodeId> hasRoute;
  private final Set<NodeId> reported = new TreeSet<>();

  /** The inputs of the routes at the last check. */
  private List<Object> checked = List.of();

  UnreachableReports(Predicate<NodeId> hasRoute) {
    this.hasRoute = hasRoute;
  }

  /** Returns those of the nodes that are unreachable and not yet reported, and notes them. */
  List<ByteString> report(Collection<NodeId> nodes) {
    List<ByteString> added = new ArrayList<>();
    for (NodeId node : nodes) {
      if (reported.size() < RemoteNodes.MAX_NODES && !hasRoute.test(node) && reported.add(node)) {
        added.add(node.toBytes());
      }
    }
    return added;
  }

  /**
   * Returns the reported nodes that are reachable again, and forgets them.
   *
   * @param inputs what the routes depend on; nothing is checked unless it has changed
   */
  List<ByteString> takeReturned(List<Object> inputs) {
    if (inputs.equals(checked)) {
      return List.of();
    }
    checked = inputs;
    List<NodeId> returned = reported.stream().filter(hasRoute).toList();
    returned.forEach(reported::remove);
    return returned.stream().map(NodeId::toBytes).toList();
  }

  boolean isEmpty() {
    return reported.isEmpty();
  }

  void clear() {
    reported.clear();
    checked = List.of();
  }
}
