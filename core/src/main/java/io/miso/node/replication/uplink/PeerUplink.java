package io.miso.node.replication.uplink;

import com.google.protobuf.ByteString;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.grpc.replication.v1.SiteRoute;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NodeClaims;
import io.miso.node.function.UnmetMembers;
import io.miso.node.function.UplinkRows;
import io.miso.node.function.UplinkRows.Standing;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.RightsExchange;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.Limit;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The uplink's part of the peer protocol. It exchanges the sites' summaries, admits the other end, and enforces the grant. Runs on the peer's actor. */
public final class PeerUplink {
  /** The stream to the other site's node. */
  public interface Link {
    public void ownRow(FunctionRow changed, long nowMs);

    public boolean reachable(long nowMs);

    boolean isBehind(long nowMs);
  }

  private final PeerScope scope;
  private final Predicate<NodeId> isInSync;
  private final ChildFunctions childFunctions;
  private final NodeId other;
  private final SiteLink link;
  private final UplinkRows rows;
  private Standing standing = Standing.UNKNOWN;

  /** Kept while the stream is down, so that changes are still queued. */
  private Set<String> functions = Set.of();

  public PeerUplink(
      PeerScope scope,
      Predicate<NodeId> isInSync,
      ChildFunctions childFunctions,
      NodeId other,
      SiteLink link) {
    this.scope = scope;
    this.isInSync = isInSync;
    this.childFunctions = childFunctions;
    this.other = other;
    this.link = link;
    this.rows = new UplinkRows(self(), other, link, scope.settings());
    var unused = refreshRow();
  }

  private NodeId self() {
    return NodeId.of(scope.directory().view().ownRow().getNodeId());
  }

  /** Returns the table that the {@code Peer} sees. */
  public FunctionView view() {
    return rows.view();
  }

  public boolean isToParent() {
    return link.isToParent();
  }

  /** Prepares for a new stream, before the peer adopts it. */
  public void streamOpened(Link peer) {
    standing = Standing.UNKNOWN;
    rows.streamOpened();
    refresh(peer);
  }

  /** Returns true if the other end may send and receive states. */
  public boolean isAdmitted() {
    return standing == Standing.ADMITTED;
  }

  /** Sends this node's record if it has changed. */
  public void refresh(Link peer) {
    if (refreshRow()) {
      peer.ownRow(rows.view().ownRow(), scope.clock().steadyMillis());
    }
  }

  private boolean refreshRow() {
    FunctionView site = scope.directory().view();
    Connections connections = scope.directory().topology().connections();
    return rows.refresh(site, connections, link.isToParent() && isSubtreeInSync(site, connections));
  }

  private boolean isSubtreeInSync(FunctionView site, Connections connections) {
    NodeId self = self();
    return site.rows().keySet().stream().allMatch(node -> node.equals(self) || isInSync.test(node))
        && site.sites().children().stream()
            .allMatch(
                child -> connections.routesTo(child.key()).stream().anyMatch(SiteRoute::getInSync));
  }

  /**
   * Takes the other end's record.
   *
   * @param counted runs once this site's table has the consequences; must only send a message
   */
  public void heard(FunctionRow row, StreamLink stream, Link peer, Runnable counted)
      throws MalformedStateException {
    Optional<String> fault = rows.fault(row, scope.directory().view());
    if (fault.isPresent()) {
      throw new MalformedStateException("a record of its site that " + fault.get());
    }
    count(rows.granted(FunctionView.wantedIn(row)));
    // Without a certificate, a child could also claim the other site's name.
    rows.merge(link.isToParent() || stream.permit().isEmpty() ? row : withoutForeignNodes(row));
    refresh(peer);
    if (!admit(stream)) {
      counted.run();
      return;
    }
    functions = rows.functions();
    if (link.isToParent()) {
      remove(rows.theirSummary().getExpelledList());
      FunctionTable unmet = UnmetMembers.reportedBy(
          other, row, scope.directory().view(), scope.clock().millis());
      if (unmet.getRowsCount() + unmet.getGoneCount() > 0) {
        scope.rows().heard(unmet, () -> {});
      }
    }
    if (rows.isUninformed(scope.directory().view())) {
      counted.run();
    } else {
      scope.rows().neighbour(rows.siteRecord(), counted);
    }
  }

  /** Returns the nodes that the other end's site has removed, if that is the parent. */
  public List<ByteString> removedByParent() {
    return link.isToParent() ? rows.theirSummary().getRemovedList() : List.of();
  }

  private FunctionRow withoutForeignNodes(FunctionRow row) {
    FunctionRow.Builder checked = row.toBuilder();
    SiteOutline claimed =
        row.getSummary().getOutline().toBuilder().setName(link.site()).build();
    checked
        .getSummaryBuilder()
        .setOutline(new NodeClaims(scope.directory().view(), link.site()).validPart(claimed));
    return checked.build();
  }

  /** Checks the other end against the removals that this site knows, and ends the stream if it fails. */
  private boolean admit(StreamLink stream) {
    Standing before = standing;
    standing = rows.standing(scope.directory().view());
    if (standing == before) {
      return isAdmitted();
    }
    if (standing == Standing.NODE_REMOVED) {
      stream.end(Frames.goodbye(Goodbye.Reason.NODE_REMOVED, "its own site has removed this node"));
    } else if (standing == Standing.SITE_REMOVED) {
      stream.end(Frames.goodbye(
          Goodbye.Reason.SITE_REMOVED,
          "the site was offline for longer than miso.peers.forget-after"));
      if (link.isToParent()) {
        remove(scope.directory().view().rows().keySet().stream()
            .map(NodeId::toBytes)
            .toList());
      } else {
        scope.rows().neighbour(rows.siteRecord().toBuilder().setIsRemoved(true).build(), () -> {});
      }
    }
    return isAdmitted();
  }

  /** Does the periodic work of an open stream. */
  public void tick(StreamLink stream, Link peer) {
    refresh(peer);
    if (admit(stream)) {
      rows.correctedRecord(scope.directory().view(), functions)
          .ifPresent(record -> scope.rows().neighbour(record, () -> {}));
    }
  }

  public void heard(Goodbye goodbye) {
    if (link.isToParent() && goodbye.getReason() == Goodbye.Reason.NODE_REMOVED) {
      // A mark for absence, which the other side of a partition can dispute.
      GoneNode mark =
          UnmetMembers.removalMark(self().toBytes(), other, scope.clock().millis());
      scope.rows().heard(FunctionTable.newBuilder().addGone(mark).build(), () -> {});
    }
  }

  /** Marks nodes of this site as removed, which makes them take new ids. */
  private void remove(List<ByteString> nodes) {
    FunctionTable.Builder marks = FunctionTable.newBuilder();
    Set<ByteString> known =
        scope.directory().view().gone().stream().map(NodeId::toBytes).collect(Collectors.toSet());
    nodes.stream()
        .filter(node -> !known.contains(node))
        .forEach(node -> marks.addGone(
            GoneNode.newBuilder().setNodeId(node).setGoneAtMs(scope.clock().millis())));
    if (marks.getGoneCount() > 0) {
      scope.rows().heard(marks.build(), () -> {});
    }
  }

  /** Returns the uplink's state for the {@link Topology}. */
  public UplinkState state(Link peer, boolean hasLasted, long nowMs) {
    return new UplinkState(
        other,
        link,
        functions,
        isAdmitted() && peer.reachable(nowMs),
        hasLasted && (link.isToParent() || rows.theirSummary().getInSync()),
        peer.isBehind(nowMs));
  }

  /** Throws unless the other end may change all these states. */
  public void requireGranted(List<Incoming> states) throws MalformedStateException {
    Set<String> written = new HashSet<>();
    for (Incoming state : states) {
      ObjectKey object = state.key().object();
      if (!link.mayReceive(state.key())) {
        throw outsideGrant(object);
      }
      written.add(object.function());
    }
    count(written);
  }

  /** Notes a state of a child site that has changed its replica. Thread-safe. */
  public void changedByChild(LocalChange change) {
    childFunctions.changed(
        link.site(),
        change.replica().key().object().function(),
        change.delta().state(),
        this::isOfOtherSite);
  }

  private boolean isOfOtherSite(ReplicaId writer) {
    NodeId node = new NodeId(writer.nodeHigh(), writer.nodeLow());
    FunctionView site = scope.directory().view();
    return site.row(node) == null && !site.isGone(node);
  }

  /** Counts functions towards a child's limit. */
  private void count(Set<String> used) throws MalformedStateException {
    if (link.isToParent()) {
      return;
    }
    int limit = rows.maxFunctions(scope.directory().view());
    if (!childFunctions.admit(
        link.site(), used, limit, scope.objects().table()::has, scope.clock().steadyMillis())) {
      throw new MalformedStateException("function limit reached: a child site may have " + limit
          + " functions on this parent " + scope.limits().refusedBy(Limit.FUNCTIONS));
    }
  }

  /** Refuses a frame that would move rights of a counter that the child may not change. */
  public void check(PeerFrame frame) throws MalformedStateException {
    CrdtKey counter = switch (frame.getFrameCase()) {
      case RIGHTS_REQUEST -> RightsExchange.counter(frame.getRightsRequest());
      case RIGHTS_INVITATION -> RightsExchange.counter(frame.getRightsInvitation());
      case RIGHTS_OFFER -> RightsExchange.counter(frame.getRightsOffer());
      default -> null;
    };
    if (counter != null && !link.grant().mayWrite(counter)) {
      throw outsideGrant(counter.object());
    }
  }

  /** Returns true if the other end may ask for a name, or for any part of the object. */
  public boolean mayRead(ObjectKey object, String name) {
    return link.maySend(object, name);
  }

  private static MalformedStateException outsideGrant(ObjectKey object) {
    String text = object.toString().replaceAll("\\p{Cntrl}", "?");
    return new MalformedStateException("its site may not change "
        + text.substring(0, Math.min(text.length(), NodeSettings.LONGEST_NODE_NAME)));
  }
}
