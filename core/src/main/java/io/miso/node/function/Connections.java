package io.miso.node.function;

import io.miso.grpc.replication.v1.Routes;
import io.miso.grpc.replication.v1.SiteRoute;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.site.PrefixIndex;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the connections of this node and of its reachable peers, and the routes that follow from them. Ties go to the lowest node id. */
public final class Connections {
  /** Two reachable peers that both report that they do not reach the other. The report of one is not enough, because the other has probably failed. */
  record Gap(NodeId one, NodeId other) {}

  private final NodeId self;
  private final Map<NodeId, PeerRoutes> peers;
  private final Set<NodeId> strangers;
  private final List<Gap> lastingGaps;
  private final List<UplinkState> uplinks;
  private final Set<String> uplinkFunctions = new HashSet<>();
  private final Map<String, List<UplinkState>> reachableUplinks = new TreeMap<>();
  private final List<NodeId> gateways;
  private final PrefixIndex<UplinkState> byOutgoing;
  private final Map<NodeId, List<NodeId>> missed = new ConcurrentHashMap<>();

  /**
   * @param peers the reachable nodes of this site, sorted
   * @param lastingGaps those that have closed are ignored
   */
  Connections(
      NodeId self,
      Map<NodeId, PeerRoutes> peers,
      Set<NodeId> strangers,
      List<Gap> lastingGaps,
      List<UplinkState> uplinks) {
    this.self = self;
    this.peers = peers;
    this.strangers = strangers;
    this.lastingGaps = lastingGaps.stream().filter(this::isOpen).toList();
    this.uplinks = uplinks;
    for (UplinkState uplink : uplinks) {
      uplinkFunctions.addAll(uplink.functions());
      if (uplink.isReachable()) {
        reachableUplinks
            .computeIfAbsent(uplink.key(), same -> new ArrayList<>())
            .add(uplink);
      }
    }
    this.gateways = peersLinkedTo(SiteNames.PARENT);
    this.byOutgoing = new PrefixIndex<>(uplinks, uplink -> uplink.link().outgoing());
  }

  Routes.Builder encode() {
    Routes.Builder routes = Routes.newBuilder();
    peers.keySet().forEach(node -> routes.addNodes(node.toBytes()));
    strangers.forEach(node -> routes.addStrangers(node.toBytes()));
    reachableUplinks.forEach((key, links) -> routes.addSites(route(key, links)));
    Map<String, SiteRoute> relayed = new TreeMap<>();
    peers.forEach((peer, theirs) -> {
      if (needsRelay(peer)) {
        theirs
            .sites()
            .forEach((key, route) ->
                relayed.merge(key, route, (one, other) -> one.getBehind() ? other : one));
      }
    });
    relayed.keySet().removeAll(reachableUplinks.keySet());
    relayed.values().forEach(route -> routes.addRelayedSites(route.toBuilder().clearInSync()));
    return routes;
  }

  private boolean needsRelay(NodeId peer) {
    return lastingGaps.stream().anyMatch(gap -> gap.one.equals(peer) || gap.other.equals(peer));
  }

  private static SiteRoute route(String key, List<UplinkState> links) {
    return SiteRoute.newBuilder()
        .setKey(key)
        .setInSync(links.stream().anyMatch(UplinkState::isInSync))
        .setBehind(links.stream().allMatch(UplinkState::isBehind))
        .build();
  }

  /** Returns this node's uplinks, including those that have failed recently and still have a queue. */
  public List<UplinkState> uplinks() {
    return uplinks;
  }

  /** Returns true if one of this node's uplinks replicates the function. */
  public boolean hasUplinkFor(String function) {
    return uplinkFunctions.contains(function);
  }

  /** Returns the uplinks whose prefixes match a CRDT. See {@link PrefixIndex#matching}. */
  public List<UplinkState> uplinksFor(CrdtKey key) {
    return byOutgoing.matching(Prefixes.path(key.object(), key.name()));
  }

  /** Returns the uplinks that may carry the whole of an object with this id. */
  public List<UplinkState> uplinksFor(String objectId) {
    return byOutgoing.matching(objectId);
  }

  /** Returns a working uplink of this node with a neighbouring site, or null. */
  public @Nullable UplinkState uplinkTo(String key) {
    List<UplinkState> links = reachableUplinks.get(key);
    return links == null ? null : links.get(0);
  }

  /** Returns all working uplinks of this node with a neighbouring site. */
  public List<UplinkState> uplinksTo(String key) {
    return reachableUplinks.getOrDefault(key, List.of());
  }

  /** Returns true if a node of this site is a reachable peer. */
  public boolean reaches(NodeId node) {
    return peers.containsKey(node);
  }

  /** Returns the reachable peers that have a working uplink with a neighbouring site. */
  public List<NodeId> peersLinkedTo(String key) {
    return peers.keySet().stream().filter(node -> isLinked(node, key)).toList();
  }

  /** Returns the peers through which this node reaches a site: those with an uplink, or else the relays, of which the preferred ones come first. */
  public List<NodeId> peersTowards(String key, Predicate<NodeId> isPreferredRelay) {
    List<NodeId> linked = peersLinkedTo(key);
    return !linked.isEmpty()
        ? linked
        : peers.keySet().stream()
            .filter(peer -> routesOf(peer).relayedSites().containsKey(key))
            .sorted(Comparator.comparing(isPreferredRelay.negate()::test))
            .toList();
  }

  /** Returns the peers with an uplink to which this node relays a peer's request for a site. Each lacks a connection to some other peer. */
  public List<NodeId> relayedPeersLinkedTo(String key) {
    return peersLinkedTo(key).stream().filter(this::needsRelay).toList();
  }

  /** Returns the reachable peers that have a working uplink to the parent. */
  public List<NodeId> gateways() {
    return gateways;
  }

  /** Returns true if this node or a reachable peer has a working uplink to the parent. */
  public boolean reachesParent() {
    return uplinkTo(SiteNames.PARENT) != null || !gateways.isEmpty();
  }

  /** Returns true if a reachable peer has a working uplink with a neighbouring site. */
  public boolean isLinked(NodeId peer, String key) {
    return routesOf(peer).sites().containsKey(key);
  }

  /** Returns the working uplinks of this node and its peers with a site, one per node, or else the routes through relays. The site is offline if there are none. */
  public List<SiteRoute> routesTo(String key) {
    List<SiteRoute> found = new ArrayList<>();
    if (reachableUplinks.containsKey(key)) {
      found.add(route(key, reachableUplinks.get(key)));
    }
    found.addAll(reported(PeerRoutes::sites, key));
    return found.isEmpty() ? reported(PeerRoutes::relayedSites, key) : found;
  }

  private List<SiteRoute> reported(Function<PeerRoutes, Map<String, SiteRoute>> kind, String key) {
    return peers.values().stream()
        .map(routes -> kind.apply(routes).get(key))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns the keys of the neighbouring sites to which this node has {@linkplain #routesTo routes}. */
  public Set<String> onlineSites() {
    Set<String> online = new HashSet<>(reachableUplinks.keySet());
    for (PeerRoutes routes : peers.values()) {
      online.addAll(routes.sites().keySet());
      online.addAll(routes.relayedSites().keySet());
    }
    return online;
  }

  /**
   * Returns the nodes of this site that have long had no connection to this node, and will get no queued changes from it. Either the two have never met, or a
   * relay has taken over from their connection.
   */
  public Set<NodeId> strangers() {
    return strangers;
  }

  /** Returns the reachable peers that have no connection to another one, by the report of either. */
  public List<NodeId> missedBy(NodeId peer) {
    return missed.computeIfAbsent(
        peer,
        same -> peers.keySet().stream()
            .filter(other -> !other.equals(peer)
                && (routesOf(peer).misses(other) || routesOf(other).misses(peer)))
            .toList());
  }

  /** Returns true if a reachable peer has itself reported that it does not reach a node. */
  public boolean reportsMissing(NodeId peer, NodeId node) {
    return routesOf(peer).misses(node);
  }

  /** Returns true if a reachable peer has reported a node as one of its {@link #strangers}. */
  public boolean reportsStranger(NodeId peer, NodeId node) {
    return routesOf(peer).strangers().contains(node);
  }

  /** Returns true if this node is the one that forwards between two peers, because no candidate with a lower id reaches both. */
  public boolean isRelay(NodeId one, NodeId other, Predicate<NodeId> isCandidate) {
    return peers.keySet().stream()
        .takeWhile(node -> node.compareTo(self) < 0)
        .noneMatch(node -> reachesBoth(node, one, other) && isCandidate.test(node));
  }

  /** Returns true if a reachable peer reports a connection to both nodes. */
  boolean reachesBoth(NodeId peer, NodeId one, NodeId other) {
    return routesOf(peer).nodes().contains(one) && routesOf(peer).nodes().contains(other);
  }

  /** Returns a candidate that this node reaches, and that reaches a node. */
  public Optional<NodeId> relayTo(NodeId node, Predicate<NodeId> isCandidate) {
    return peers.keySet().stream()
        .filter(peer -> routesOf(peer).nodes().contains(node) && isCandidate.test(peer))
        .findFirst();
  }

  /** Returns true if this node reaches another node of its site only through a peer. */
  public boolean isRelayed(NodeId node) {
    return !reaches(node) && !node.equals(self) && relayTo(node, any -> true).isPresent();
  }

  /** Returns the current gaps, each with the lower id first. */
  List<Gap> gaps() {
    return peers.keySet().stream()
        .flatMap(one -> missedBy(one).stream()
            .filter(other -> one.compareTo(other) < 0)
            .map(other -> new Gap(one, other)))
        .filter(this::isOpen)
        .toList();
  }

  /** Returns the gaps that have lasted for a check interval, and so need a relay. */
  List<Gap> lastingGaps() {
    return lastingGaps;
  }

  private boolean isOpen(Gap gap) {
    return reportsMissing(gap.one, gap.other) && reportsMissing(gap.other, gap.one);
  }

  private PeerRoutes routesOf(NodeId peer) {
    return peers.getOrDefault(peer, PeerRoutes.UNKNOWN);
  }
}
