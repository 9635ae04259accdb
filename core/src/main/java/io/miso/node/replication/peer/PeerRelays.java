package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CoveredState;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RelayAnswer;
import io.miso.grpc.replication.v1.RelayRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.UnmetMembers;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.replication.sync.SyncPlan.Role;
import io.miso.node.replication.sync.SyncReport;
import io.miso.node.runtime.Mailbox;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The relayed waits between this node and one peer, in both directions. They end with the stream. Runs on the peer's actor. */
final class PeerRelays {
  /** Further requests wait at the sender. */
  static final int WINDOW = 256;

  /** A wait for more CRDTs covers their whole objects. */
  private static final int MAX_COVERED = 1_000;

  /** A request without an answer leaves the window this long after its timeout. */
  private static final long GRACE_MS = 5_000;

  private record Open(RelayRequest request, long deadlineMs, Consumer<Optional<SyncReport>> then) {}

  private final PeerScope scope;
  private final PeerTable table;
  private final Peer peer;
  private final Executor actor;
  private final Deque<Open> unsent = new ArrayDeque<>();
  private final Map<Long, Open> sent = new LinkedHashMap<>();
  private @Nullable StreamLink stream;
  private long lastRequest;
  private int serving;

  PeerRelays(PeerScope scope, PeerTable table, Peer peer, Executor actor) {
    this.scope = scope;
    this.table = table;
    this.peer = peer;
    this.actor = actor;
  }

  /** Sets what a request to a node covers. */
  static RelayRequest.Builder withSubject(
      RelayRequest.Builder request, SyncPlan plan, @Nullable PeerIdentity node) {
    if (plan.isOfTombstones()) {
      return request.setTombstonesOf(plan.function());
    }
    List<Covered> all = plan.coveredFor(node);
    List<Covered> covered = all.size() <= MAX_COVERED
        ? all
        : all.stream().map(each -> Covered.all(each.object())).distinct().toList();
    for (Covered each : covered) {
      CrdtKey crdt = each.crdt();
      request.addCovered(CoveredState.newBuilder()
          .setAddress(Frames.address(each.object(), each.name()))
          .setType(crdt == null ? 0 : crdt.type().number()));
    }
    return request;
  }

  void attached(StreamLink link) {
    failIfEnded();
    stream = link;
  }

  void failIfEnded() {
    if (stream != null && !peer.uses(stream)) {
      stream = null;
      List<Open> all = new ArrayList<>(sent.values());
      all.addAll(unsent);
      sent.clear();
      unsent.clear();
      all.forEach(each -> each.then().accept(Optional.empty()));
    }
  }

  void ask(RelayRequest request, Consumer<Optional<SyncReport>> then) {
    boolean isDecodable = peer.identity().knowsDocuments()
        || request.getCoveredList().stream()
            .noneMatch(each -> each.getType() == CrdtType.DOCUMENT.number());
    if (stream == null || !isDecodable) {
      then.accept(Optional.empty());
      return;
    }
    unsent.add(new Open(request, now() + request.getTimeoutMs(), then));
    sendUnsent();
  }

  private void sendUnsent() {
    while (sent.size() < WINDOW && !unsent.isEmpty()) {
      Open next = unsent.remove();
      sent.put(++lastRequest, next);
      peer.send(PeerFrame.newBuilder()
          .setRelayRequest(next.request().toBuilder().setRequest(lastRequest).setTimeoutMs((int)
              Math.max(1, next.deadlineMs() - now())))
          .build());
    }
  }

  /** Forgets the requests whose syncs have timed out. */
  void tick() {
    unsent.removeIf(each -> now() > each.deadlineMs() + GRACE_MS);
    sent.values().removeIf(each -> now() > each.deadlineMs() + GRACE_MS);
    sendUnsent();
  }

  void answered(RelayAnswer answer) {
    Open open = sent.remove(answer.getRequest());
    if (open != null) {
      open.then().accept(Optional.of(SyncReport.of(answer)));
    }
    sendUnsent();
  }

  /** Continues a peer's wait. */
  @SuppressWarnings("FutureReturnValueIgnored") // a relayed wait does not fail
  void serve(RelayRequest request) throws MalformedStateException {
    SyncPlan plan = plan(request);
    peer.hurryReport(request.getTombstonesOf());
    StreamLink from = stream;
    Mailbox<Consumer<PeersCore>> owner = table.owner;
    if (owner == null || serving >= 2 * WINDOW) {
      answer(request, SyncReport.refused(scope.settings()));
      return;
    }
    serving++;
    owner.tell(peers -> peers
        .relay(plan)
        .thenAccept(report -> actor.execute(() -> {
          serving--;
          if (from != null && peer.uses(from)) {
            answer(request, report);
          }
        })));
  }

  private void answer(RelayRequest request, SyncReport report) {
    peer.send(PeerFrame.newBuilder()
        .setRelayAnswer(report.encode(request.getRequest(), peer.identity().maxFrameBytes()))
        .build());
  }

  private SyncPlan plan(RelayRequest request) throws MalformedStateException {
    List<Covered> covered = covered(request);
    String function =
        covered.isEmpty() ? request.getTombstonesOf() : covered.get(0).object().function();
    int hops = (int) Math.min(SyncPlan.MAX_HOPS, Integer.toUnsignedLong(request.getHops()));
    int enough = Math.max(0, request.getEnough());
    Duration timeout = Duration.ofMillis(Math.max(
        1,
        Math.min(
            SyncResult.LONGEST_WAIT.toMillis(), Integer.toUnsignedLong(request.getTimeoutMs()))));
    SiteLink from = peer.identity().uplink();
    if (from == null) {
      return new SyncPlan(
          Role.RELAY,
          function,
          covered,
          nodes(request),
          request.getSitesList(),
          hops,
          enough,
          timeout);
    }
    if (!from.grant().covers(function)
        || !covered.stream().allMatch(each -> from.grant().mayRead(each.object(), each.name()))) {
      throw new MalformedStateException("a relayed wait covers objects outside the uplink's grant");
    }
    List<String> sites = new ArrayList<>(List.of(SiteNames.OWN));
    if (hops > 0 && !covered.isEmpty()) {
      sites.addAll(SyncPlan.neighbours(
          covered, scope.directory().view(), scope.settings().site()));
      sites.remove(from.key());
    }
    return new SyncPlan(
        Role.ENTRY,
        function,
        covered,
        keepers(function, from, covered.isEmpty()),
        sites,
        Math.max(0, hops - 1),
        enough,
        timeout);
  }

  /** Returns the other nodes of this site if a child's function makes them all keep it. They may not have announced that yet. */
  private List<NodeId> keepers(String function, SiteLink from, boolean isOfTombstones) {
    FunctionView view = scope.directory().view();
    NeighbourSite site = view.sites().get(from.key());
    // Any of them may be the first that another child dials, so each needs the tombstones.
    boolean isKept = isOfTombstones
        ? view.sites().children().stream().anyMatch(child -> child.replicates(function))
        : site != null && !site.isParent() && site.replicates(function);
    return isKept
        ? view.rows().entrySet().stream()
            .filter(row -> isOfTombstones || !UnmetMembers.isPlaceholder(row.getValue()))
            .map(Map.Entry::getKey)
            .filter(node -> !node.equals(view.self()))
            .toList()
        : List.of();
  }

  /**
   * Returns the requested nodes that have themselves reported that they do not reach the peer. Any other has probably failed, and this node is only later
   * to notice. The peer may also name itself.
   *
   * <p>A node confirms tombstones only if the peer is a stranger to it. Otherwise its queue could later bring the deleted data back.
   */
  private List<NodeId> nodes(RelayRequest request) throws MalformedStateException {
    Connections connections = scope.directory().topology().connections();
    NodeId asker = peer.identity().id();
    BiPredicate<NodeId, NodeId> isRelayed =
        request.getCoveredCount() == 0 ? connections::reportsStranger : connections::reportsMissing;
    try {
      return request.getNodesList().stream()
          .map(NodeId::of)
          .filter(node -> node.equals(asker) || isRelayed.test(node, asker))
          .toList();
    } catch (IllegalArgumentException invalid) {
      throw new MalformedStateException(invalid);
    }
  }

  private static List<Covered> covered(RelayRequest request) throws MalformedStateException {
    if (request.getCoveredCount() > MAX_COVERED) {
      throw new MalformedStateException(
          "a relayed wait covers more than " + MAX_COVERED + " CRDTs");
    }
    try {
      return request.getCoveredList().stream()
          .map(each -> each.getAddress().getName().isEmpty()
              ? Covered.all(Frames.object(each.getAddress()))
              : Covered.only(Frames.key(each.getAddress(), CrdtType.ofNumber(each.getType()))))
          .toList();
    } catch (IllegalArgumentException unknownType) {
      throw new MalformedStateException(unknownType);
    }
  }

  private long now() {
    return scope.clock().steadyMillis();
  }
}
