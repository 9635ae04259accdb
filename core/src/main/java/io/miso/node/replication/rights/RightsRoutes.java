package io.miso.node.replication.rights;

import com.google.protobuf.ByteString;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next node on the way to one that gives or receives rights. A route never returns to a site, and has at most two steps within each
 * (docs/adr/0025-beginnings-and-rights.md). Thread-safe.
 */
public final class RightsRoutes implements OtherSites {
  /** The nodes to which this one has streams. */
  public interface Peers {
    @Nullable
    PeerIdentity identity(NodeId node);

    RemoteNodes remoteNodes();

    /** Runs an action on a peer's actor. Returns false if there is none. */
    boolean onRights(NodeId peer, Consumer<PeerRights> action);
  }

  private final FunctionDirectory directory;
  private final Peers table;

  /** The snapshot at the last call of {@link #routesVersion}. */
  private @Nullable Connections seen;

  private Set<String> onlineSites = Set.of();
  private long sitesVersion;

  public RightsRoutes(FunctionDirectory directory, Peers table) {
    this.directory = directory;
    this.table = table;
  }

  /** Runs an action of this node on the actor of the next node. Returns false if there is none. */
  public boolean send(NodeId target, CrdtKey key, Consumer<PeerRights> action) {
    // The routes lag behind the streams, so a peer's own actor has the last word.
    return table.onRights(next(target, key, null).orElse(target), action);
  }

  /** Like {@link #send}, for a peer's request. */
  boolean passOn(PeerIdentity from, NodeId target, CrdtKey key, Consumer<PeerRights> action) {
    return next(target, key, from).map(next -> table.onRights(next, action)).orElse(false);
  }

  /** Returns true if this node could pass on a peer's request for some object. */
  boolean hasRoute(PeerIdentity from, NodeId target) {
    return next(target, grant -> true, any -> true, from).isPresent();
  }

  /** Returns true if only another peer reaches a node of this site. */
  public boolean isRelayed(NodeId node) {
    return !node.equals(self())
        && isInSite(node)
        && withinSite(node, any -> true, null)
            .filter(next -> !next.equals(node))
            .isPresent();
  }

  private Optional<NodeId> next(NodeId target, CrdtKey counter, @Nullable PeerIdentity from) {
    // A relay joins the counter's state, so it must replicate the function.
    return next(
        target,
        grant -> grant.mayWrite(counter),
        peer -> directory.view().interestedPeers(counter.object().function()).contains(peer),
        from);
  }

  /** @param from null if the request starts here */
  private Optional<NodeId> next(
      NodeId target,
      Predicate<Grant> allows,
      Predicate<NodeId> mayRelay,
      @Nullable PeerIdentity from) {
    FunctionView view = directory.view();
    if (target.equals(self()) || view.isGone(target)) {
      return Optional.empty();
    }
    if (isInSite(target)) {
      return withinSite(target, mayRelay, from);
    }
    List<NeighbourSite> below = view.sites().members().sitesOf(target).stream()
        .filter(site -> allows.test(site.grant()))
        .toList();
    NeighbourSite parent = view.sites().get(SiteNames.PARENT);
    if (below.isEmpty() && parent != null && allows.test(parent.grant())) {
      return toSite(SiteNames.PARENT, target, mayRelay, from);
    }
    return below.stream()
        .flatMap(site -> toSite(site.key(), target, mayRelay, from).stream())
        .findFirst();
  }

  private boolean isInSite(NodeId node) {
    PeerIdentity peer = table.identity(node);
    return directory.view().row(node) != null || (peer != null && peer.uplink() == null);
  }

  /** A relay needs the target's own report that it does not reach the sender. Otherwise the target has probably failed, and the relay is only later to notice. */
  private Optional<NodeId> withinSite(
      NodeId target, Predicate<NodeId> mayRelay, @Nullable PeerIdentity from) {
    Connections connections = connections();
    if (from != null && from.uplink() == null) {
      return Optional.of(target)
          .filter(node -> !node.equals(from.id()) && connections.reportsMissing(node, from.id()));
    }
    return connections.reaches(target)
        ? Optional.of(target)
        : connections.relayTo(target, peer -> mayRelay.test(peer) && mayReach(peer, target));
  }

  private Optional<NodeId> toSite(
      String key, NodeId target, Predicate<NodeId> mayRelay, @Nullable PeerIdentity from) {
    SiteLink origin = from == null ? null : from.uplink();
    if (origin != null && origin.key().equals(key)) {
      return Optional.empty();
    }
    Connections connections = connections();
    List<UplinkState> own = connections.uplinksTo(key);
    if (!own.isEmpty()) {
      return own.stream()
          .map(UplinkState::node)
          .filter(node -> mayReach(node, target))
          .max(Comparator.comparing(target::equals));
    }
    List<NodeId> peers = from != null && origin == null
        ? connections.relayedPeersLinkedTo(key)
        : connections.peersTowards(key, mayRelay);
    // Each further peer would cost a round trip, only to report the same.
    return peers.stream()
        .filter(peer -> from == null || !peer.equals(from.id()))
        .findFirst()
        .filter(peer -> connections.isLinked(peer, key) || mayRelay.test(peer))
        .filter(peer -> mayReach(peer, target));
  }

  private boolean mayReach(NodeId peer, NodeId target) {
    return peer.equals(target) || !table.remoteNodes().isUnreachable(target, peer);
  }

  @Override
  public Distance distance(NodeId node, CrdtKey counter) {
    if (isInSite(node)) {
      return Distance.SAME_SITE;
    }
    return next(node, counter, null).isPresent() ? Distance.OTHER_SITE : Distance.NO_ROUTE;
  }

  @Override
  public boolean isKeeper(NodeId node, String function) {
    return table.remoteNodes().isKeeper(node, function);
  }

  @Override
  public List<Child> children(CrdtKey counter) {
    FunctionView view = directory.view();
    List<Child> children = new ArrayList<>();
    for (NeighbourSite site : view.holdingSites(counter)) {
      ByteString id = site.record().getGateway();
      if (!site.isParent() && site.grant().mayWrite(counter) && !id.isEmpty()) {
        NodeId gateway = NodeId.of(id);
        if (distance(gateway, counter) == Distance.OTHER_SITE) {
          children.add(new Child(gateway, view.sites().members().of(site)));
        }
      }
    }
    return children;
  }

  @Override
  public Optional<NodeId> parent(CrdtKey counter) {
    return Optional.ofNullable(connections().uplinkTo(SiteNames.PARENT))
        .filter(uplink -> uplink.link().grant().mayWrite(counter))
        .map(UplinkState::node);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // each change makes a new snapshot
  public synchronized long routesVersion() {
    Connections latest = connections();
    if (latest != seen) {
      seen = latest;
      Set<String> online = latest.onlineSites();
      sitesVersion += online.equals(onlineSites) ? 0 : 1;
      onlineSites = online;
    }
    return sitesVersion + table.remoteNodes().version();
  }

  private Connections connections() {
    return directory.topology().connections();
  }

  private NodeId self() {
    return directory.view().self();
  }
}
