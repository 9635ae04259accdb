package io.miso.node;

import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.grpc.replication.v1.KeyPrefix;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.grpc.replication.v1.SiteRoute;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionView;
import io.miso.node.function.Topology;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Builds the part of the node's status that shows its place in the tree of sites. */
final class SiteReport {
  private final NodeAssembly node;
  private final FunctionView view;
  private final Topology topology;
  private final Connections connections;
  private final long uptimeMs;
  private final Map<String, List<PeerStatus>> linksBySite = new HashMap<>();

  /** @param links the status of this node's uplinks */
  SiteReport(NodeAssembly node, List<PeerStatus> links, long uptimeMs) {
    this.node = node;
    this.view = node.directory().view();
    this.topology = node.directory().topology();
    this.connections = topology.connections();
    this.uptimeMs = uptimeMs;
    Map<String, String> sites = new HashMap<>();
    connections.uplinks().forEach(uplink -> sites.put(uplink.node().hex(), uplink.key()));
    for (PeerStatus link : links) {
      linksBySite
          .computeIfAbsent(
              sites.getOrDefault(link.getNode().getNodeId(), ""), same -> new ArrayList<>())
          .add(link);
    }
  }

  /** Returns nothing for a cluster without sites. */
  Optional<SiteStatus> build() {
    NodeSettings.Site settings = node.settings().site();
    if (settings.name().isEmpty() && view.sites().isEmpty()) {
      return Optional.empty();
    }
    SiteStatus.Builder status = SiteStatus.newBuilder()
        .setName(settings.name())
        .addAllUplinks(settings.uplinks().stream().map(Object::toString).toList())
        .setDiscardedEntries(node.crdts().discardedEntries().total())
        .setUplinkFault(topology.uplinkFault());
    if (view.hasParent()) {
      status.setParent(NeighbourSite.newBuilder()
          .setBehind(true)
          .setOfflineMs(uptimeMs)
          .setUnconfirmed(crdtsOf(function -> true)));
    }
    for (var site : view.sites().all()) {
      if (!site.isParent()) {
        status.addChildren(describe(site));
      } else if (view.hasParent() || !site.record().getIsRemoved()) {
        status.setParent(describe(site));
      }
    }
    return Optional.of(status.build());
  }

  private NeighbourSite.Builder describe(io.miso.node.function.NeighbourSite site) {
    SiteRecord record = site.record();
    List<SiteRoute> routes = connections.routesTo(record.getKey());
    boolean isUnconfirmed = routes.isEmpty()
        && (topology.lastOnlineMs(site.key()).isEmpty()
            || (site.isParent() && !linksBySite.containsKey(site.key())));
    return outline(record.getOutline(), !routes.isEmpty())
        .setOfflineMs(routes.isEmpty() ? offlineMs(record.getKey(), site.absenceId()) : 0)
        .setBehind(routes.stream().allMatch(SiteRoute::getBehind))
        .setUnconfirmed(isUnconfirmed ? crdtsOf(site::replicates) : 0)
        .setRemoved(record.getIsRemoved())
        .addAllFunctions(record.getFunctionsList())
        .addAllAppendOnlyFunctions(node.replication()
            .table()
            .childFunctions()
            .appendOnly(site.key(), record.getFunctionsList()))
        .addAllReadable(record.getGrant().getReadableList())
        .addAllWritable(record.getGrant().getWritableList())
        .addAllReadableKeys(texts(record.getGrant().getReadableKeysList()))
        .addAllWritableKeys(texts(record.getGrant().getWritableKeysList()))
        .addAllLinks(linksBySite.getOrDefault(record.getKey(), List.of()));
  }

  private long crdtsOf(Predicate<String> functions) {
    return node.crdts().functions().stream()
        .filter(functions)
        .mapToLong(node.crdts()::count)
        .sum();
  }

  private static List<String> texts(List<KeyPrefix> keys) {
    return keys.stream().map(KeyPrefix::getPrefix).toList();
  }

  private long offlineMs(String key, NodeId absenceId) {
    OptionalLong lastOnlineMs = topology.lastOnlineMs(key);
    long storedMs = Duration.ofHours(node.directory().absentHours().getOrDefault(absenceId, 0))
        .toMillis();
    return lastOnlineMs.isPresent()
        ? Math.max(0, node.clock().millis() - lastOnlineMs.getAsLong())
        : Math.max(storedMs, uptimeMs);
  }

  /** A site below one that is offline is offline too, as far as this node is concerned. */
  private static NeighbourSite.Builder outline(SiteOutline outline, boolean isOnline) {
    NeighbourSite.Builder site =
        NeighbourSite.newBuilder().setName(outline.getName()).setOnline(isOnline);
    outline.getMembersList().stream().map(SiteMember::getName).sorted().forEach(site::addNodes);
    outline
        .getChildrenList()
        .forEach(child -> site.addChildren(outline(child, isOnline && !child.getOffline())));
    return site;
  }
}
