package io.miso.node.site;

import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The tree of sites in a node's status, as a list for commands, the console and metrics.
 *
 * @param name the name of the node's own site, for display
 * @param sites the parent first, and then the sites below: by state, and within a state in the order of the tree
 */
public record SiteOverview(String name, List<Entry> sites) {
  private static final Comparator<Entry> ORDER = Comparator.comparing(
          (Entry entry) -> entry.relation() != Relation.PARENT)
      .thenComparing(Entry::state)
      .thenComparing(entry -> entry.path().replace('/', '\0'));

  /** The position of a site relative to the node's own site. */
  public enum Relation {
    PARENT,
    CHILD,
    /** Below a child. */
    DESCENDANT;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The state of a site, most urgent first. */
  public enum State {
    OFFLINE,
    /** Online, but changes wait for it, or a scan is running. */
    BEHIND,
    REMOVED,
    ONLINE,
    /** Below a site that is offline or removed, so the last report is out of date. */
    UNKNOWN;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    private static State of(NeighbourSite site) {
      if (site.getRemoved()) {
        return REMOVED;
      }
      if (!site.getOnline()) {
        return OFFLINE;
      }
      return site.getBehind() ? BEHIND : ONLINE;
    }
  }

  /**
   * One site.
   *
   * @param path its name, after those of the sites between, as in {@code north/shop-17}; untrusted text
   */
  public record Entry(String path, Relation relation, State state, NeighbourSite site) {

    public boolean needsAttention() {
      return state == State.OFFLINE || state == State.BEHIND;
    }

    /** Returns the number of CRDTs with changes that the site has not acknowledged. */
    public long unacknowledged() {
      return Math.max(site.getUnconfirmed(), max(PeerStatus::getUnacknowledged));
    }

    /** Returns true if {@link #unacknowledged} is only an upper bound. */
    public boolean isUnacknowledgedABound() {
      return site.getUnconfirmed() > 0
          || site.getLinksList().stream().anyMatch(PeerStatus::getUnacknowledgedIsBound);
    }

    /** Returns the sum of a figure over this node's uplinks with the site. */
    public long sum(ToLongFunction<PeerStatus> figure) {
      return site.getLinksList().stream().mapToLong(figure).sum();
    }

    /** Returns the maximum of a figure over this node's uplinks with the site; 0 without any. */
    public long max(ToLongFunction<PeerStatus> figure) {
      return site.getLinksList().stream().mapToLong(figure).max().orElse(0);
    }
  }

  public static SiteOverview of(SiteStatus status) {
    List<Entry> sites = new ArrayList<>();
    if (status.hasParent()) {
      NeighbourSite parent = status.getParent();
      String name = parent.getName().isEmpty() ? "(unnamed)" : parent.getName();
      sites.add(new Entry(name, Relation.PARENT, State.of(parent), parent));
    }
    for (NeighbourSite child : status.getChildrenList()) {
      addTree(new Entry(child.getName(), Relation.CHILD, State.of(child), child), sites);
    }
    sites.sort(ORDER);
    return new SiteOverview(
        status.getName().isEmpty() ? "(default)" : status.getName(), List.copyOf(sites));
  }

  private static void addTree(Entry root, List<Entry> sites) {
    sites.add(root);
    boolean isCurrent = root.state() == State.ONLINE || root.state() == State.BEHIND;
    for (NeighbourSite child : root.site().getChildrenList()) {
      State state = isCurrent ? State.of(child) : State.UNKNOWN;
      addTree(
          new Entry(root.path() + "/" + child.getName(), Relation.DESCENDANT, state, child), sites);
    }
  }

  /** Returns the node's connections: those with its peers, and then its uplinks to and from other sites. */
  public static List<PeerStatus> connections(StatusResponse status) {
    return Stream.concat(status.getPeersList().stream(), uplinks(status.getSite()).stream())
        .toList();
  }

  /** Returns the node's uplinks to its parent and from its children. */
  public static List<PeerStatus> uplinks(SiteStatus status) {
    return Stream.concat(Stream.of(status.getParent()), status.getChildrenList().stream())
        .flatMap(site -> site.getLinksList().stream())
        .toList();
  }

  /** Returns true if the node knows a peer or another site, from which data may arrive. */
  public static boolean hasNeighbours(StatusResponse status) {
    return status.getPeersCount() > 0
        || status.getSite().hasParent()
        || status.getSite().getChildrenCount() > 0;
  }

  /** Returns the children and the sites below them. */
  public List<Entry> below() {
    return sites.stream().filter(entry -> entry.relation() != Relation.PARENT).toList();
  }

  /** Returns how many of the sites below are in a state. */
  public long countBelow(State state) {
    return below().stream().filter(entry -> entry.state() == state).count();
  }
}
