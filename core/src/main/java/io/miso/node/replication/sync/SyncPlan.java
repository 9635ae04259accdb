package io.miso.node.replication.sync;

import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.UplinkRows;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in a sync: which data it delivers, and to whom.
 *
 * @param covered empty for all tombstones of the function
 * @param nodes nodes of this site
 * @param sites the {@linkplain SiteNames keys} of sites; {@link SiteNames#OWN} stands for all nodes of this one
 * @param hops how many more times a site that is reached continues with its other neighbours
 * @param enough the number of acknowledgements that ends the sync; 0 waits for all
 */
public record SyncPlan(
    Role role,
    String function,
    List<Covered> covered,
    List<NodeId> nodes,
    List<String> sites,
    int hops,
    int enough,
    Duration timeout) {

  /** Up the tree and down again. */
  public static final int MAX_HOPS = 2 * UplinkRows.MAX_DEPTH;

  /** The node's place in a sync. */
  public enum Role {
    /** The sync started here, and this site's acknowledgements count. */
    ORIGIN,
    /** The sync started here, and only other sites' acknowledgements count. */
    ORIGIN_FOR_OTHER_SITES,
    /** The first node that the sync reached in this site. */
    ENTRY,
    /** A peer has asked this node to use its connections. It asks a further peer only for a site, and only in a partial mesh. */
    RELAY
  }

  public static SyncPlan of(
      List<Covered> covered,
      SyncScope scope,
      List<String> otherSites,
      int enough,
      Duration timeout) {
    List<String> sites = new ArrayList<>(List.of(SiteNames.OWN));
    sites.addAll(otherSites);
    return new SyncPlan(
        sites.size() == 1 ? Role.ORIGIN : Role.ORIGIN_FOR_OTHER_SITES,
        covered.get(0).object().function(),
        covered,
        List.of(),
        sites,
        scope == SyncScope.ALL ? MAX_HOPS : 0,
        enough,
        timeout);
  }

  public static SyncPlan ofTombstones(String function, List<String> sites, Duration timeout) {
    return new SyncPlan(Role.ORIGIN, function, List.of(), List.of(), sites, 0, 0, timeout);
  }

  /**
   * Returns the keys of the other sites on which a sync that starts here reports. If none in its scope replicates the object, that is the parent: the caller
   * wants the data to leave this site, and must learn that it does not.
   */
  public static List<String> otherSites(
      List<Covered> covered,
      SyncScope scope,
      FunctionDirectory directory,
      NodeSettings.Site settings) {
    if (scope == SyncScope.SITE) {
      return List.of();
    }
    FunctionView view = directory.view();
    List<String> keys = neighbours(covered, view, settings).stream()
        .filter(key -> scope == SyncScope.ALL || key.equals(SiteNames.PARENT))
        .toList();
    // Only a named site can have uplinks, and the nodes that this one has not met may have them.
    boolean mayHaveParent =
        view.hasParent() || (!settings.name().isEmpty() && directory.hasYetToMeetSite());
    return keys.isEmpty() && mayHaveParent ? List.of(SiteNames.PARENT) : keys;
  }

  /** Returns the keys of the neighbouring sites that replicate any of the covered data. A parent that was never reached is assumed to. */
  public static List<String> neighbours(
      List<Covered> covered, FunctionView view, NodeSettings.Site settings) {
    Set<String> keys = new LinkedHashSet<>();
    for (Covered each : covered) {
      view.holdingSites(each.object(), each.name()).forEach(site -> keys.add(site.key()));
      if (view.hasParent()
          && !view.hasReachedParent()
          && settings.prefixes().matches(each.object(), each.name())) {
        keys.add(SiteNames.PARENT);
      }
    }
    return List.copyOf(keys);
  }

  /** Returns the data that a node must get. A child site gets only its own part, and must not learn the other names. */
  public List<Covered> coveredFor(@Nullable PeerIdentity node) {
    SiteLink link = node == null ? null : node.uplink();
    if (link == null || link.isToParent()) {
      return covered;
    }
    List<Covered> granted = covered.stream()
        .filter(each -> link.maySend(each.object(), each.name()))
        .toList();
    // The grant has changed since the plan was made, so the delivery fails.
    return granted.isEmpty() ? covered : granted;
  }

  public boolean isOfTombstones() {
    return covered.isEmpty();
  }
}
