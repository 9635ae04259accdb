package io.miso.node.replication.rights;

import io.miso.node.identity.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Facts about nodes that are not peers, from the responses about rights. Thread-safe. */
public final class RemoteNodes {
  /** The most unreachable nodes per peer, and the most keepers. Further ones are simply asked. */
  static final int MAX_NODES = 10_000;

  /** The most characters in the function names of all keepers. A neighbour chooses those names. */
  private static final long MAX_KEEPER_CHARS = 1 << 20;

  private record Keeper(NodeId node, String function) {}

  private final Map<NodeId, Set<NodeId>> unreachableByPeer = new HashMap<>();

  /** Oldest first. */
  private final Set<Keeper> keepers = new LinkedHashSet<>();

  private long keeperChars;
  private long version;

  /** Returns a number that grows when a node is no longer known to be unreachable. */
  synchronized long version() {
    return version;
  }

  /** Returns true if a peer has reported that it has no route to a node. */
  synchronized boolean isUnreachable(NodeId node, NodeId through) {
    return unreachableByPeer.getOrDefault(through, Set.of()).contains(node);
  }

  synchronized void setUnreachable(Collection<NodeId> nodes, NodeId through) {
    for (NodeId node : nodes) {
      Set<NodeId> known = unreachableByPeer.computeIfAbsent(through, same -> new HashSet<>());
      if (known.size() < MAX_NODES) {
        known.add(node);
      }
    }
  }

  synchronized void setReachable(Collection<NodeId> nodes, NodeId through) {
    Set<NodeId> known = unreachableByPeer.get(through);
    if (known != null && known.removeAll(Set.copyOf(nodes))) {
      version++;
    }
  }

  /** Forgets the reports of a peer whose stream has ended. */
  synchronized void forget(NodeId peer) {
    if (unreachableByPeer.remove(peer) != null) {
      version++;
    }
  }

  synchronized boolean isKeeper(NodeId node, String function) {
    return keepers.contains(new Keeper(node, function));
  }

  synchronized void setKeeper(NodeId node, String function, boolean isKeeper) {
    Keeper keeper = new Keeper(node, function);
    remove(keeper);
    if (isKeeper && function.length() <= MAX_KEEPER_CHARS) {
      keepers.add(keeper);
      keeperChars += function.length();
    }
    while (keepers.size() > MAX_NODES || keeperChars > MAX_KEEPER_CHARS) {
      remove(keepers.iterator().next());
    }
  }

  private void remove(Keeper keeper) {
    if (keepers.remove(keeper)) {
      keeperChars -= keeper.function().length();
    }
  }
}
