package io.miso.node.function;

import io.miso.grpc.replication.v1.Routes;
import io.miso.node.function.Connections.Gap;
import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteNames;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Collects the current connections of this node and of its peers, and publishes them as {@link Connections}. Thread-safe. */
public final class Topology {
  /** The findings of the last check that the previous check had too. */
  private static final class Lasting<T> {
    private Set<T> latest = Set.of();
    private List<T> items = List.of();

    /** Returns true if the items have changed. */
    private boolean update(List<T> found) {
      List<T> before = items;
      items = found.stream().filter(latest::contains).toList();
      latest = Set.copyOf(found);
      return !items.equals(before);
    }
  }

  private final NodeId self;

  /** The peers that this node has met, and whether each is reachable. */
  private final Map<NodeId, Boolean> peers = new TreeMap<>();

  private final Map<NodeId, PeerRoutes> routes = new TreeMap<>();
  private final Map<NodeId, UplinkState> uplinks = new TreeMap<>();
  private final Set<NodeId> repairsDue = ConcurrentHashMap.newKeySet();
  private final Map<String, Long> lastOnlineMs = new ConcurrentHashMap<>();

  private final Lasting<NodeId> unmet = new Lasting<>();
  private final Lasting<Gap> gaps = new Lasting<>();

  /** See {@link #setRelayed}. */
  private final Set<NodeId> relayed = new TreeSet<>();

  private Routes own = Routes.getDefaultInstance();

  /** Null after a change. */
  private volatile @Nullable Connections connections;

  private volatile String uplinkFault = "";
  private volatile long parentCurrentAtMs;
  private volatile boolean expectsPeers;

  Topology(NodeId self) {
    this.self = self;
  }

  public Connections connections() {
    Connections known = connections;
    return known == null ? publish() : known;
  }

  private synchronized Connections publish() {
    Connections known = connections;
    if (known == null) {
      Map<NodeId, PeerRoutes> reachable = new TreeMap<>();
      peers.forEach((node, isReachable) -> {
        if (isReachable) {
          reachable.put(node, routes.getOrDefault(node, PeerRoutes.UNKNOWN));
        }
      });
      Set<NodeId> strangers = new TreeSet<>(unmet.items);
      strangers.removeAll(peers.keySet());
      strangers.addAll(relayed);
      known =
          new Connections(self, reachable, strangers, gaps.items, List.copyOf(uplinks.values()));
      connections = known;
      Routes latest = known.encode().setVersion(own.getVersion()).build();
      own = latest.equals(own) && own.getVersion() > 0
          ? own
          : latest.toBuilder().setVersion(own.getVersion() + 1).build();
    }
    return known;
  }

  /** Returns what this node tells its peers. */
  public synchronized Routes ownRoutes() {
    var unused = publish();
    return own;
  }

  /** Records whether a node of this site is reachable. */
  public synchronized void setPeer(NodeId node, boolean isReachable) {
    Boolean before = peers.put(node, isReachable);
    if (before == null || before != isReachable) {
      relayed.remove(node);
      connections = null;
      if (!isReachable) {
        repairLost(routes.getOrDefault(node, PeerRoutes.UNKNOWN).sites().keySet(), Set.of());
      }
    }
  }

  /** Makes an unreachable peer a {@linkplain Connections#strangers stranger} until it is reachable. The caller must then discard the changes that it has queued for the peer. */
  public synchronized void setRelayed(NodeId node) {
    // Another actor may have removed the peer.
    if (peers.containsKey(node)) {
      assert !peers.get(node) : "a reachable peer is relayed";
      relayed.add(node);
      connections = null;
    }
  }

  /** Records the routes that a peer has sent, or {@link PeerRoutes#UNKNOWN} for a new stream. */
  public synchronized void setRoutes(NodeId node, PeerRoutes latest) {
    PeerRoutes before = routes.getOrDefault(node, PeerRoutes.UNKNOWN);
    routes.put(node, latest);
    connections = null;
    repairLost(before.sites().keySet(), latest.sites().keySet());
    if (latest.isKnown()) {
      before.nodes().stream()
          .filter(other -> !latest.nodes().contains(other) && peers.containsKey(other))
          .forEach(repairsDue::add);
    }
  }

  /** This node has left some changes to a peer's uplinks. If those are gone, its own must make up for them. */
  private void repairLost(Set<String> sitesBefore, Set<String> sitesNow) {
    uplinks.forEach((node, uplink) -> {
      if (sitesBefore.contains(uplink.key()) && !sitesNow.contains(uplink.key())) {
        repairsDue.add(node);
      }
    });
  }

  /** Returns true, once, if a peer may lack changes that another node failed to pass on. */
  public boolean takeRepair(NodeId node) {
    return repairsDue.remove(node);
  }

  public synchronized void setUplink(UplinkState uplink) {
    if (!uplink.equals(uplinks.put(uplink.node(), uplink))) {
      connections = null;
    }
  }

  /** Forgets a peer or an uplink. */
  public synchronized void remove(NodeId node) {
    peers.remove(node);
    relayed.remove(node);
    uplinks.remove(node);
    PeerRoutes last = routes.remove(node);
    if (last != null) {
      repairLost(last.sites().keySet(), Set.of());
    }
    repairsDue.remove(node);
    connections = null;
  }

  /**
   * Runs at each check interval. A node that had not been met at the previous check either is a stranger.
   *
   * @param others the other nodes of this site
   */
  synchronized void check(Set<NodeId> others, long nowMs) {
    connections().onlineSites().forEach(key -> lastOnlineMs.put(key, nowMs));
    if (isParentCurrent()) {
      parentCurrentAtMs = nowMs;
    }
    if (unmet.update(
        others.stream().filter(node -> !peers.containsKey(node)).sorted().toList())) {
      connections = null;
    }
    if (gaps.update(connections().gaps())) {
      connections = null;
    }
  }

  /** Returns the time of day of the last check at which a site was online, if there was one since the start. */
  public OptionalLong lastOnlineMs(String key) {
    Long atMs = lastOnlineMs.get(key);
    return atMs == null ? OptionalLong.empty() : OptionalLong.of(atMs);
  }

  /** Returns the time of day of the last check at which the parent was online and not behind, or 0. Returns {@link Long#MAX_VALUE} if it is now. */
  public long parentCurrentAtMs() {
    return isParentCurrent() ? Long.MAX_VALUE : parentCurrentAtMs;
  }

  /** A route through a relay does not count, because the relay may not forward every function. */
  private boolean isParentCurrent() {
    Connections current = connections();
    return current.reachesParent()
        && current.routesTo(SiteNames.PARENT).stream().anyMatch(route -> !route.getBehind());
  }

  /** Returns why this node has no uplink to its parent; empty if it has one. */
  public String uplinkFault() {
    return uplinkFault;
  }

  public void setUplinkFault(String fault) {
    uplinkFault = fault;
  }

  /** Records whether the seeds or the discovery service name other nodes of this site. */
  public void setExpectsPeers(boolean expects) {
    expectsPeers = expects;
  }

  boolean expectsPeers() {
    return expectsPeers;
  }
}
