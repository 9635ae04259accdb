package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.SiteNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of which nodes run, keep and hold each function, built from the membership
 * records that this node knows. Each node is the only writer of its own record
 * (docs/adr/0013-function-rows.md).
 */
public final class FunctionView {
  private final NodeId self;
  private final RowTable table;
  private final SiteTable sites;
  private final long digest;
  private final boolean hasParent;
  private final Map<String, List<NodeId>> interested;
  private final Map<String, List<NodeId>> holders;

  /** This node's entries by function. Built lazily, because many views are never queried. */
  private volatile @Nullable Map<String, FunctionEntry> own;

  private FunctionView(NodeId self, RowTable table, SiteTable sites) {
    this.self = self;
    this.table = table;
    this.sites = sites;
    this.digest = table.digest() + sites.digest();
    this.hasParent = table.rows().values().stream().anyMatch(FunctionRow::getHasUplinks);
    this.interested = index(FunctionView::wants);
    this.holders = index(entry -> wants(entry) || entry.getHolds());
  }

  static FunctionView empty(NodeId self) {
    return new FunctionView(self, RowTable.empty(self), SiteTable.EMPTY);
  }

  /** Returns whether an entry's node receives the function's updates: it runs or keeps it. */
  public static boolean wants(FunctionEntry entry) {
    return entry.getRuns() || entry.getKeeps();
  }

  /** Returns the functions whose updates a record's node receives. */
  public static Set<String> wantedIn(FunctionRow row) {
    return functions(row, FunctionView::wants);
  }

  /** Returns the id of this node. */
  public NodeId self() {
    return self;
  }

  /** Returns a view with this node's new record. */
  FunctionView own(FunctionRow row) {
    return with(table.own(row));
  }

  /** Returns a view with the removal marks and the newer records of a table merged in. */
  FunctionView merge(FunctionTable heard) {
    RowTable rows = table.merge(heard);
    SiteTable neighbours = sites.merge(heard.getSitesList());
    return neighbours == sites ? with(rows) : new FunctionView(self, rows, neighbours);
  }

  /** Marks a node as removed, because it left or another node took its address. */
  FunctionView gone(NodeId node, long atMs) {
    return with(table.gone(node, atMs));
  }

  /** Marks a node as removed, because it was absent for too long. */
  FunctionView forgotten(NodeId node, long atMs, GoneMarks.Part by) {
    return with(table.forgotten(node, atMs, by));
  }

  /** Returns the peers that run or keep a function, and so receive its updates. */
  public List<NodeId> interestedPeers(String function) {
    return interested.getOrDefault(function, List.of());
  }

  /** Returns the peers that run, keep or hold a function, which an initial fetch can ask. */
  public List<NodeId> holdingPeers(String function) {
    return holders.getOrDefault(function, List.of());
  }

  /** Returns true if a node runs the function. */
  public boolean runs(NodeId node, String function) {
    FunctionRow row = table.row(node);
    return row != null
        && row.getFunctionsList().stream()
            .anyMatch(entry -> entry.getRuns() && entry.getFunction().equals(function));
  }

  /** Functions a node runs. */
  public Set<String> runBy(NodeId node) {
    return functions(node, FunctionEntry::getRuns);
  }

  /** Functions a node runs or keeps. */
  public Set<String> wantedBy(NodeId node) {
    return functions(node, FunctionView::wants);
  }

  /**
   * Returns this node's entry for a function, which is empty if it does not run, keep or hold it.
   */
  public FunctionEntry here(String function) {
    @Nullable Map<String, FunctionEntry> entries = own;
    if (entries == null) {
      entries = new HashMap<>();
      for (FunctionEntry entry : ownRow().getFunctionsList()) {
        entries.put(entry.getFunction(), entry);
      }
      own = entries;
    }
    return entries.getOrDefault(function, FunctionEntry.getDefaultInstance());
  }

  /** Returns true if a function has failover, so that no other node or site counts as its holder. */
  public boolean isOrdered(String function) {
    return here(function).getIsOrdered();
  }

  /** Whether this node runs the function. */
  public boolean runsHere(String function) {
    return here(function).getRuns();
  }

  /** Whether this node runs the function or keeps it. */
  public boolean wantsHere(String function) {
    return wants(here(function));
  }

  /** Every row known, this node's own included. */
  public Map<NodeId, FunctionRow> rows() {
    return table.rows();
  }

  /** Returns the latest known record of a node, or null. */
  public @Nullable FunctionRow row(NodeId node) {
    return table.row(node);
  }

  /** This node's own row. */
  public FunctionRow ownRow() {
    FunctionRow own = table.row(self);
    return own == null ? FunctionRow.getDefaultInstance() : own;
  }

  /** Returns whether a node was removed, and so never returns under this id. */
  public boolean isGone(NodeId node) {
    return table.gone().contains(node);
  }

  /** Returns the removed nodes. */
  public Set<NodeId> gone() {
    return table.gone();
  }

  /** Returns whether the peers have removed this node. */
  boolean forgottenHere() {
    return isGone(self);
  }

  List<GoneNode> marks() {
    return table.marks();
  }

  /** Returns the removal marks and the records of all other nodes. */
  FunctionTable others() {
    FunctionTable.Builder others = FunctionTable.newBuilder().addAllGone(marks());
    rows().forEach((node, row) -> {
      if (!node.equals(self)) {
        others.addRows(row);
      }
    });
    sites.all().forEach(site -> others.addSites(site.record()));
    return others.build();
  }

  /** Returns a digest that is equal on nodes with the same table. */
  public long digest() {
    return digest;
  }

  /** Returns the records of the neighbouring sites. */
  public SiteTable sites() {
    return sites;
  }

  /** Returns true if a node of this site is configured to dial a parent site. */
  public boolean hasParent() {
    return hasParent;
  }

  /** Returns true if a node of this site has ever had an uplink to a parent. */
  public boolean hasReachedParent() {
    return sites.get(SiteNames.PARENT) != null;
  }

  /**
   * Returns the neighbouring sites that may have replicas under a name, online or not. A parent that was never reached is not among them.
   *
   * @param name empty for any part of the object
   */
  public List<NeighbourSite> holdingSites(ObjectKey object, String name) {
    return sites.isEmpty() || isOrdered(object.function())
        ? List.of()
        : sites.holding(object, name);
  }

  public List<NeighbourSite> holdingSites(CrdtKey key) {
    return holdingSites(key.object(), key.name());
  }

  /** Returns the neighbouring sites that may have replicas of any part of an object. */
  public List<NeighbourSite> holdingSites(ObjectKey object) {
    return holdingSites(object, "");
  }

  /** Returns the marks of the nodes whose removal cannot be disputed by another side of a partition. */
  public List<GoneNode> certainMarks() {
    return marks().stream()
        .filter(mark -> mark.getForgottenByLowest().isEmpty())
        .toList();
  }

  private FunctionView with(RowTable changed) {
    return changed == table ? this : new FunctionView(self, changed, sites);
  }

  private Set<String> functions(NodeId node, Predicate<FunctionEntry> which) {
    FunctionRow row = table.row(node);
    return row == null ? Set.of() : functions(row, which);
  }

  private static Set<String> functions(FunctionRow row, Predicate<FunctionEntry> which) {
    return row.getFunctionsList().stream()
        .filter(which)
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private Map<String, List<NodeId>> index(Predicate<FunctionEntry> which) {
    Map<String, List<NodeId>> index = new HashMap<>();
    table.rows().forEach((node, row) -> {
      if (!node.equals(self)) {
        row.getFunctionsList().stream()
            .filter(which)
            .forEach(entry -> index
                .computeIfAbsent(entry.getFunction(), f -> new ArrayList<>())
                .add(node));
      }
    });
    ownRow().getFunctionsList().stream()
        .filter(FunctionEntry::getIsOrdered)
        .forEach(entry -> index.remove(entry.getFunction()));
    return index;
  }
}
