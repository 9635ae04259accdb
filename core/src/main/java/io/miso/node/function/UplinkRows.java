package io.miso.node.function;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.grpc.replication.v1.SiteSummary;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The membership records on one uplink: this node's, cut down to what the other end may know, and the other end's. They form a table of their own, so
 * nothing else of either site crosses the uplink. Performs no I/O.
 */
public final class UplinkRows {
  /** The maximum number of nodes in one site. */
  static final int MAX_MEMBERS = 1_000;

  /** The maximum number of levels of sites below a node. */
  public static final int MAX_DEPTH = 8;

  /** The longest route: up the deepest tree and down again, with three nodes in each site. */
  public static final int MAX_HOPS = 3 * (2 * MAX_DEPTH + 1);

  static final int MAX_REMOVED = 100;

  /** Enough for the outline of 20,000 nodes. */
  private static final int MAX_ROW_BYTES = 1 << 20;

  /** The limit for each record of the other end. Two nodes of a site that disagree would otherwise take turns for ever; the one with the later record has the last turn. */
  private static final int MAX_CORRECTIONS = 3;

  /** Whether an uplink may carry states. */
  public enum Standing {
    /** The other end's record has not arrived. */
    UNKNOWN,
    ADMITTED,
    /** The other end was removed by its own site. */
    NODE_REMOVED,
    /** The parent has removed the child's site. */
    SITE_REMOVED
  }

  private final NodeId self;
  private final NodeId other;
  private final SiteLink link;
  private final NodeSettings settings;
  private FunctionView view;

  /** What {@link #refresh} last used. */
  private List<Object> inputs = List.of();

  /** What {@link #countsCorrection} last checked. */
  private SiteRecord checkedRecord = SiteRecord.getDefaultInstance();

  private int correctionsLeft;

  public UplinkRows(NodeId self, NodeId other, SiteLink link, NodeSettings settings) {
    this.self = self;
    this.other = other;
    this.link = link;
    this.settings = settings;
    this.view = FunctionView.empty(self);
  }

  /** Returns the table of the two records. */
  public FunctionView view() {
    return view;
  }

  /** Forgets the other end's record, because its versions start again on a new stream. */
  public void streamOpened() {
    view = FunctionView.empty(self).own(view.ownRow());
    inputs = List.of();
  }

  /**
   * Updates this node's record, and returns true if it has changed.
   *
   * @param site the view of this node's site
   * @param isInSync see {@code SiteSummary} in site.proto
   */
  public boolean refresh(FunctionView site, Connections connections, boolean isInSync) {
    List<Object> latest = link.isToParent() ? List.of(site, connections, isInSync) : List.of(site);
    if (latest.equals(inputs)) {
      return false;
    }
    inputs = latest;
    // Until the child's record arrives, its last known functions stand. It would otherwise discard
    // its queue.
    Collection<String> offered =
        view.row(other) == null ? known(site).getFunctionsList() : functions();
    FunctionRow.Builder row = FunctionRow.newBuilder()
        .setNodeId(self.toBytes())
        .setIncarnation(site.ownRow().getIncarnation())
        .setVersion(view.ownRow().getVersion())
        .setSummary(summary(site, connections, isInSync));
    for (String function : link.isToParent() ? site.wantedBy(self) : new TreeSet<>(offered)) {
      if (site.wantsHere(function) && link.grant().covers(function)) {
        row.addFunctions(FunctionEntry.newBuilder()
            .setFunction(function)
            .setKeeps(true)
            .setHolds(site.here(function).getHolds()));
      }
    }
    if (row.build().equals(view.ownRow())) {
      return false;
    }
    view = view.own(row.setVersion(row.getVersion() + 1).build());
    return true;
  }

  private SiteSummary summary(FunctionView site, Connections connections, boolean isInSync) {
    SiteSummary.Builder summary = SiteSummary.newBuilder();
    site.marks().stream()
        .filter(mark ->
            !mark.getForgottenByLowest().isEmpty() && site.isGone(NodeId.of(mark.getNodeId())))
        .sorted(Comparator.comparingLong(GoneNode::getGoneAtMs).reversed())
        .limit(MAX_REMOVED)
        .map(GoneNode::getNodeId)
        .sorted(ByteString.unsignedLexicographicalComparator())
        .forEach(summary::addRemoved);
    if (link.isToParent()) {
      return summary
          .setOutline(outline(site, connections))
          .setInSync(isInSync)
          .setIsNew(site.sites().get(link.key()) == null)
          .build();
    }
    if (view.row(other) == null) {
      summary
          .addAllKnownMembers(UnmetMembers.withStorage(known(site)))
          .addAllKnownRemoved(known(site).getRemovedList());
    }
    return summary
        .addAllExpelled(known(site).getExpelledList())
        .setIsRoot(!site.hasParent())
        .build();
  }

  private SiteOutline outline(FunctionView site, Connections connections) {
    SiteOutline.Builder outline =
        SiteOutline.newBuilder().setName(settings.site().name());
    site.rows().forEach((node, row) -> {
      SiteMember.Builder member =
          SiteMember.newBuilder().setNodeId(node.toBytes()).setName(row.getName());
      if (UnmetMembers.isPlaceholder(row)) {
        outline.addUnmet(member.setUnmetSinceMs(row.getUnmetSinceMs()));
      } else {
        outline.addMembers(member.setHasStorage(row.getHasStorage()));
      }
    });
    Set<String> online = connections.onlineSites();
    for (NeighbourSite child : site.sites().children()) {
      outline.addChildren(trimmed(child.record().getOutline(), MAX_DEPTH - 1)
          .setOffline(!online.contains(child.key())));
    }
    return outline.build();
  }

  /** The limit also ends the growth of outlines if uplinks were configured in a cycle. */
  private static SiteOutline.Builder trimmed(SiteOutline outline, int levels) {
    SiteOutline.Builder trimmed = outline.toBuilder().clearChildren();
    if (levels > 1) {
      outline.getChildrenList().forEach(child -> trimmed.addChildren(trimmed(child, levels - 1)));
    }
    return trimmed;
  }

  /** Returns why the other end's record is invalid, to complete "sent a record that". */
  public Optional<String> fault(FunctionRow row) {
    return fault(row, MAX_ROW_BYTES);
  }

  /** Like {@link #fault(FunctionRow)}, with the lower limit for the child of a region. */
  public Optional<String> fault(FunctionRow row, FunctionView site) {
    return fault(row, share(MAX_ROW_BYTES, site));
  }

  private Optional<String> fault(FunctionRow row, int maxBytes) {
    SiteOutline outline = row.getSummary().getOutline();
    if (row.getSerializedSize() > maxBytes) {
      return Optional.of("has more than " + maxBytes + " bytes");
    }
    if (row.getFunctionsCount() > settings.limits().functions()) {
      return Optional.of("has more functions than miso.limits.functions allows");
    }
    if (!link.isToParent()
        && (outline.getMembersCount() > MAX_MEMBERS || !hasMember(outline, other.toBytes()))) {
      return Optional.of("omits the sender or lists more than " + MAX_MEMBERS + " nodes");
    }
    return Optional.empty();
  }

  /** Returns how many functions a child may have. It keeps those that were admitted under a higher limit. */
  public int maxFunctions(FunctionView site) {
    return Math.max(share(settings.limits().functions(), site), known(site).getFunctionsCount());
  }

  /** A region must stay within the same limits at its own parent, so one child gets only half of each. */
  private int share(int limit, FunctionView site) {
    return !link.isToParent() && site.hasParent() ? Math.max(1, limit / 2) : limit;
  }

  /** Merges a valid record of the other end. */
  public void merge(FunctionRow row) {
    view = view.merge(FunctionTable.newBuilder()
        .addRows(row.toBuilder().setNodeId(other.toBytes()))
        .build());
    inputs = List.of();
    correctionsLeft = MAX_CORRECTIONS;
  }

  /** Returns the granted functions that the other end replicates. */
  public Set<String> functions() {
    return granted(view.wantedBy(other));
  }

  /** Returns those of some functions that the grant covers. */
  public Set<String> granted(Set<String> wanted) {
    Set<String> functions = new HashSet<>(wanted);
    functions.removeIf(function -> !link.grant().covers(function));
    return functions;
  }

  /** Returns what the other end has said about its site. */
  public SiteSummary theirSummary() {
    FunctionRow row = view.row(other);
    return row == null ? SiteSummary.getDefaultInstance() : row.getSummary();
  }

  public Standing standing(FunctionView site) {
    if (view.row(other) == null) {
      return Standing.UNKNOWN;
    }
    SiteRecord known = known(site);
    if (known.getRemovedList().contains(other.toBytes())) {
      return Standing.NODE_REMOVED;
    }
    List<ByteString> expelled =
        link.isToParent() ? theirSummary().getExpelledList() : known.getExpelledList();
    SiteOutline child =
        (link.isToParent() ? view.ownRow().getSummary() : theirSummary()).getOutline();
    return (hasYetToReturn(known) && !theirSummary().getIsNew())
            || expelled.stream().anyMatch(node -> hasMember(child, node))
        ? Standing.SITE_REMOVED
        : Standing.ADMITTED;
  }

  /** Returns true if the child has yet to learn what this site knows about its site. Its record must not replace that knowledge. */
  public boolean isUninformed(FunctionView site) {
    NeighbourSite known = site.sites().get(link.key());
    return theirSummary().getIsNew() && known != null && !known.record().getIsRemoved();
  }

  /** Returns the record of the other end's site, without its version and its expelled nodes. */
  public SiteRecord siteRecord() {
    SiteSummary summary = theirSummary();
    SiteRecord.Builder record = SiteRecord.newBuilder()
        .setKey(link.key())
        .setGrant(link.grant().encode())
        .addAllRemoved(summary.getRemovedList().stream().limit(MAX_REMOVED).toList());
    if (link.isToParent()) {
      return record
          .setOutline(SiteOutline.newBuilder().setName(link.site()))
          .setIsRoot(summary.getIsRoot())
          .build();
    }
    return record
        .setOutline(
            trimmed(summary.getOutline(), MAX_DEPTH).setName(link.site()).clearOffline())
        .addAllFunctions(new TreeSet<>(functions()))
        .setGateway(other.toBytes())
        .build();
  }

  /**
   * Returns a replacement for the site's record if that contradicts the other end. An outdated record can win a merge, for example against one of a node
   * that has lost its disk. Or another node of that site has written it, which does not know all nodes of its site.
   */
  public Optional<SiteRecord> correctedRecord(FunctionView site, Set<String> functions) {
    NeighbourSite known = site.sites().get(link.key());
    if (known == null || isUninformed(site)) {
      return Optional.empty();
    }
    boolean lacksFunctions = !known.isParent() && !known.functions().containsAll(functions);
    if (!lacksFunctions && !countsCorrection(known)) {
      return Optional.empty();
    }
    SiteRecord.Builder corrected = siteRecord().toBuilder();
    if (known.grant().includes(link.grant())) {
      // Another gateway of that site may have replicas within the wider grant.
      corrected.setGrant(known.record().getGrant());
    }
    known.record().getRemovedList().stream()
        .filter(node -> !corrected.getRemovedList().contains(node))
        .limit(Math.max(0, MAX_REMOVED - corrected.getRemovedCount()))
        .toList()
        .forEach(corrected::addRemoved);
    if (known.isParent()) {
      return Optional.of(corrected.build());
    }
    Set<String> all = new TreeSet<>(known.functions());
    all.addAll(functions);
    return all.size() > maxFunctions(site)
        ? Optional.empty()
        : Optional.of(corrected.clearFunctions().addAllFunctions(all).build());
  }

  /** Returns true, and uses up one correction, if a record is outdated. */
  private boolean countsCorrection(NeighbourSite site) {
    SiteRecord known = site.record();
    if (correctionsLeft == 0 || known.equals(checkedRecord)) {
      return false;
    }
    checkedRecord = known;
    Set<ByteString> nodes = members(siteRecord().getOutline()).collect(Collectors.toSet());
    // The other end lags behind its site if it still lists a removed node.
    boolean isOutdated = known.getRemovedList().stream().noneMatch(nodes::contains)
        && (known.getIsRemoved()
            || !site.grant().includes(link.grant())
            || !members(known.getOutline()).collect(Collectors.toSet()).equals(nodes));
    correctionsLeft -= isOutdated ? 1 : 0;
    return isOutdated;
  }

  /** Returns the nodes of a site and of the sites below it. */
  private static Stream<ByteString> members(SiteOutline outline) {
    return Stream.concat(
        outline.getMembersList().stream().map(SiteMember::getNodeId),
        outline.getChildrenList().stream().flatMap(UplinkRows::members));
  }

  /** Returns true if a site was removed, and has not connected since. Its nodes may have passed their data on to others meanwhile. */
  static boolean hasYetToReturn(SiteRecord site) {
    return site.getIsRemoved() && site.getOutline().getMembersCount() > 0;
  }

  private SiteRecord known(FunctionView site) {
    NeighbourSite known = site.sites().get(link.key());
    return known == null ? SiteRecord.getDefaultInstance() : known.record();
  }

  static boolean hasMember(SiteOutline outline, ByteString node) {
    return outline.getMembersList().stream()
        .anyMatch(member -> member.getNodeId().equals(node));
  }
}
