package io.miso.node.replication.broadcast;

import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.UplinkRows;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which neighbours get a message from this node. While the connections are stable, each node gets it by exactly one route, because a second route could
 * overtake the first (docs/adr/0042-pubsub.md). Thread-safe.
 */
final class MessageRoutes {
  private final FunctionDirectory directory;

  MessageRoutes(FunctionDirectory directory) {
    this.directory = directory;
  }

  /** Returns the object whose id a grant treats like the channel's name. */
  static ObjectKey asObject(Topic channel) {
    return new ObjectKey(channel.function(), channel.name().toStringUtf8());
  }

  /** @param from null if the message was published here */
  boolean leadsTo(BroadcastLink link, Envelope message, @Nullable Neighbour from) {
    Neighbour to = link.neighbour();
    if (from != null && (message.hops() > UplinkRows.MAX_HOPS || to.id().equals(from.id()))) {
      return false;
    }
    // The first node of the site to have the message has no sender in it.
    NodeId sender = from == null || from.uplink() != null ? null : from.id();
    SiteLink uplink = to.uplink();
    if (uplink != null) {
      return (uplink.isToParent() || link.wants(message.channel()))
          && !uplink.key().equals(message.fromSite())
          && uplink.maySend(asObject(message.channel()))
          && carries(to.id(), uplink.key(), sender);
    }
    String function = message.channel().function();
    if (sender == null) {
      return link.replicates(function) || isGateway(to.id());
    }
    Connections connections = connections();
    return connections.missedBy(sender).contains(to.id())
        && link.replicates(function)
        && connections.isRelay(
            sender, to.id(), directory.view().interestedPeers(function)::contains);
  }

  /** A gateway keeps a function only a moment after its first use in the site. */
  private boolean isGateway(NodeId peer) {
    return connections().gateways().indexOf(peer) == 0
        && connections().uplinkTo(SiteNames.PARENT) == null;
  }

  /** The first node of the site uses its own uplink to another site. If it has none, the node with the lowest id does. */
  private boolean carries(NodeId otherEnd, String site, @Nullable NodeId sender) {
    Connections connections = connections();
    UplinkState first = connections.uplinkTo(site);
    if (first == null || !first.node().equals(otherEnd)) {
      return false;
    }
    NodeId self = directory.view().self();
    return sender == null
        || connections.peersLinkedTo(site).stream()
            .noneMatch(peer -> peer.equals(sender) || peer.compareTo(self) < 0);
  }

  /** Returns true if a node whose subscribers this one does not count may get both the channel's messages and the function's databases. */
  boolean mayHaveUncountedReaders(Topic channel) {
    FunctionView view = directory.view();
    String function = channel.function();
    return view.interestedPeers(function).stream().anyMatch(connections()::isRelayed)
        || (!view.sites().isEmpty()
            && view.holdingSites(asObject(channel)).stream()
                .anyMatch(site -> IntStream.range(0, ObjectKey.DATABASES)
                    .anyMatch(
                        index -> site.grant().mayRead(ObjectKey.database(function, index), ""))));
  }

  /** Returns the functions of the nodes of this site that only a relay reaches, and whose subscribers are therefore unknown. */
  Set<String> functionsBehindRelays() {
    FunctionView view = directory.view();
    Set<String> functions = new TreeSet<>();
    List<NodeId> relayed =
        view.rows().keySet().stream().filter(connections()::isRelayed).toList();
    relayed.forEach(node -> functions.addAll(view.wantedBy(node)));
    return functions;
  }

  private Connections connections() {
    return directory.topology().connections();
  }
}
