package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.node.identity.NodeId;
import java.util.Map;

/** The latest {@link FunctionView}, readable from any thread. Only the function discovery actor replaces it. */
public final class FunctionDirectory {
  private final Runnable changed;
  private final Absences absences;
  private final Topology topology;
  private final boolean hadSiteTombstones;
  private volatile FunctionView view;
  private volatile Others others;

  /** The cached table of the other nodes in a view. */
  private record Others(FunctionView of, FunctionTable table) {}

  /** Creates the directory of a node that knows no peers. */
  public FunctionDirectory(NodeId self) {
    this(self, FunctionTable.getDefaultInstance(), Map.of(), () -> {});
  }

  /**
   * Creates the directory of a restarted node.
   *
   * @param known the stored table of the other nodes
   * @param absentHours see {@link #absentHours}
   * @param changed runs after each change, on any thread
   */
  public FunctionDirectory(
      NodeId self, FunctionTable known, Map<NodeId, Integer> absentHours, Runnable changed) {
    this.changed = changed;
    this.topology = new Topology(self);
    this.absences = new Absences(absentHours, changed);
    this.view = FunctionView.empty(self).merge(known);
    this.hadSiteTombstones = known.getHasSiteTombstones();
    this.others = new Others(view, stored(view));
  }

  /** Returns true if an earlier process had the tombstones that this site keeps for child sites. */
  boolean hadSiteTombstones() {
    return hadSiteTombstones;
  }

  private FunctionTable stored(FunctionView latest) {
    return latest.others().toBuilder()
        .setHasSiteTombstones(hadSiteTombstones || latest.ownRow().getHasSiteTombstones())
        .build();
  }

  public FunctionView view() {
    return view;
  }

  /**
   * Returns the table of all other nodes. It is the same instance while the content is unchanged.
   */
  public FunctionTable others() {
    FunctionView latest = view;
    Others known = others;
    if (known.of() == latest) {
      return known.table();
    }
    FunctionTable table = stored(latest);
    others = new Others(latest, table.equals(known.table()) ? known.table() : table);
    return others.table();
  }

  /** Returns the hours of absence of each node that has been absent for at least an hour. */
  public Map<NodeId, Integer> absentHours() {
    return absences.hours();
  }

  /** Returns the connections of this node and of its peers. Unlike the view, they are not stored. */
  public Topology topology() {
    return topology;
  }

  /**
   * Returns true if this node has never heard from another node of its site, although it should have peers. Through an uplink it may get the site's data and
   * deletions all the same, but it cannot know who else needs a tombstone.
   */
  public boolean hasYetToMeetSite() {
    FunctionView known = view();
    return topology.expectsPeers()
        && known.rows().values().stream()
                .filter(row -> !UnmetMembers.isPlaceholder(row))
                .count()
            <= 1
        && known.marks().isEmpty();
  }

  public Absences absences() {
    return absences;
  }

  public void publish(FunctionView latest) {
    view = latest;
    changed.run();
  }
}
