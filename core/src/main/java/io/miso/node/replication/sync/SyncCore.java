package io.miso.node.replication.sync;

import io.miso.grpc.replication.v1.RelayRequest;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.sync.SyncPlan.Role;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.site.SiteNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One node's part in a sync. It flushes the covered pending changes, and then waits until each planned node and site has acknowledged or become
 * unreachable, or until enough nodes have acknowledged. It does not wait for a broken stream to return. If this node has no connection to a
 * node or site, a peer that has one continues the wait (docs/adr/0047-sites.md).
 */
public final class SyncCore implements Core<Runnable> {
  /** A sync's requests to the peers' actors. Each step ends exactly once, in the sync's actor. */
  public interface Steps {
    NodeInfo describe(NodeId node);

    /** Returns false for a relay of release 0.5, which would confirm tombstones for a node that still has older changes queued. */
    boolean mayRelayTombstones(NodeId node);

    /** Runs an action, on any thread, once the peers' actors have the states that this node is joining. */
    public void afterJoins(Runnable action);

    void deliver(NodeId node, Consumer<SyncAnswer> then);

    void deliverToGateway(NodeId node, Consumer<SyncAnswer> then);

    void relay(NodeId node, RelayRequest.Builder request, Consumer<Optional<SyncReport>> then);
  }

  private final PeerScope scope;
  private final SyncPlan plan;
  private final CompletableFuture<SyncReport> reply;
  private final Runner<Runnable> runner;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final Steps steps;
  private final Map<NodeId, NodeInfo> awaitedNodes = new LinkedHashMap<>();
  private final Set<String> awaitedSites = new LinkedHashSet<>();
  private final Set<NodeInfo> acknowledged = new LinkedHashSet<>();
  private final Set<NodeInfo> unreachable = new LinkedHashSet<>();

  /** The nodes that did not respond in time, whose heaps or disks are full, or that cannot decode all of the data. */
  private final Set<NodeInfo> missing = new LinkedHashSet<>();

  private final Set<String> completeSites = new HashSet<>();
  private boolean hasPeerFailed;

  /** The acknowledgements that count towards {@link SyncPlan#enough}. */
  private int counted;

  private int unflushed;

  /**
   * Starts the sync.
   *
   * @param reply cancelling it ends the wait
   */
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public SyncCore(
      PeerScope scope,
      Function<CompletableFuture<Void>, Steps> stepsUntil,
      SyncPlan plan,
      CompletableFuture<SyncReport> reply,
      Runner<Runnable> runner) {
    this.scope = scope;
    this.plan = plan;
    this.reply = reply;
    this.runner = runner;
    this.steps = stepsUntil.apply(over);
    runner.tellAfter("timeout", plan.timeout(), this::timedOut);
    reply.whenComplete((result, failure) -> {
      if (reply.isCancelled()) {
        runner.tell(this::finish);
      }
    });
    Runnable flushed = () -> steps.afterJoins(() -> runner.tell(this::flushed));
    unflushed = Math.max(1, plan.covered().size());
    if (plan.isOfTombstones()) {
      scope.durability().whenSaved(flushed);
    }
    plan.covered().forEach(each -> scope.objects().flush(each.object(), each.crdt(), flushed));
  }

  @Override
  public void handle(Runnable message) {
    if (!over.isDone()) {
      message.run();
    }
    boolean isEnough = plan.enough() > 0 && counted >= plan.enough();
    if (!over.isDone()
        && unflushed == 0
        && (isEnough || (awaitedNodes.isEmpty() && awaitedSites.isEmpty()))) {
      finish();
    }
  }

  private void flushed() {
    if (--unflushed > 0) {
      return;
    }
    await();
    for (NodeId node : awaitedNodes.keySet()) {
      if (plan.role() == Role.ENTRY && plan.nodes().contains(node)) {
        steps.deliverToGateway(node, answer -> delivered(node, answer));
      } else {
        steps.deliver(node, answer -> delivered(node, answer));
      }
    }
    Connections connections = scope.directory().topology().connections();
    Map<NodeId, List<String>> viaPeers = new TreeMap<>();
    for (String key : List.copyOf(awaitedSites)) {
      UplinkState uplink = connections.uplinkTo(key);
      List<NodeId> next = uplink != null ? List.of() : peersTowards(key, connections);
      if (key.equals(SiteNames.PARENT) && isWithheldFromParent()) {
        failed(List.of(key), missing);
      } else if (uplink != null) {
        enter(key, uplink.node());
      } else if (next.isEmpty()) {
        failed(List.of(key), unreachable);
      } else {
        viaPeers.computeIfAbsent(next.get(0), same -> new ArrayList<>()).add(key);
      }
    }
    viaPeers.forEach(this::relayToSites);
  }

  private List<NodeId> peersTowards(String key, Connections connections) {
    return plan.role() == Role.RELAY
        ? connections.relayedPeersLinkedTo(key)
        : connections.peersTowards(
            key, scope.directory().view().interestedPeers(plan.function())::contains);
  }

  private boolean isWithheldFromParent() {
    FunctionView view = scope.directory().view();
    return plan.role() == Role.ORIGIN_FOR_OTHER_SITES
        && view.hasParent()
        && !plan.covered().stream()
            .allMatch(each -> SyncPlan.neighbours(
                    List.of(each), view, scope.settings().site())
                .contains(SiteNames.PARENT));
  }

  /** Notes the planned nodes and sites as awaited. */
  private void await() {
    plan.nodes().forEach(node -> awaitedNodes.put(node, steps.describe(node)));
    awaitedSites.addAll(plan.sites());
    if (awaitedSites.remove(SiteNames.OWN)) {
      FunctionView view = scope.directory().view();
      (plan.isOfTombstones()
              ? view.holdingPeers(plan.function())
              : view.interestedPeers(plan.function()))
          .forEach(node -> awaitedNodes.put(node, steps.describe(node)));
    }
  }

  private void delivered(NodeId node, SyncAnswer answer) {
    Optional<NodeId> relay =
        answer.outcome() == SyncOutcome.FAILED ? relayTo(node) : Optional.empty();
    if (relay.isEmpty()) {
      ended(node, answer);
      return;
    }
    relayThrough(
        relay.get(),
        RelayRequest.newBuilder().addNodes(node.toBytes()),
        report -> ended(
            node,
            report
                .map(SyncReport::result)
                .map(result -> answerIn(result, answer))
                .orElse(answer)));
  }

  private Optional<NodeId> relayTo(NodeId node) {
    // A relay cannot tell this node's writes from others, and would visit every replica.
    if (plan.role() == Role.RELAY || plan.covered().stream().anyMatch(Covered::onlyLocalWrites)) {
      return Optional.empty();
    }
    List<NodeId> interested = scope.directory().view().interestedPeers(plan.function());
    return scope
        .directory()
        .topology()
        .connections()
        .relayTo(
            node,
            relay -> interested.contains(relay)
                && (!plan.isOfTombstones() || steps.mayRelayTombstones(relay)));
  }

  private static SyncAnswer answerIn(SyncResult result, SyncAnswer otherwise) {
    if (!result.acknowledged().isEmpty()) {
      return new SyncAnswer(result.acknowledged().get(0), SyncOutcome.SAVED);
    }
    return result.missing().isEmpty()
        ? otherwise
        : new SyncAnswer(result.missing().get(0), SyncOutcome.INCOMPLETE);
  }

  private void ended(NodeId node, SyncAnswer answer) {
    awaitedNodes.remove(node);
    if (!answer.acknowledged()) {
      hasPeerFailed = true;
      (answer.outcome().isRefusal() ? missing : unreachable).add(answer.node());
    } else if (plan.role() != Role.ORIGIN_FOR_OTHER_SITES || plan.enough() == 0) {
      // Clients compare the length of this list with their number, so it has only nodes that count.
      acknowledged.add(answer.node());
      counted++;
    }
  }

  /** Delivers the data to a node of a neighbouring site, which then covers that site. */
  private void enter(String key, NodeId node) {
    steps.deliverToGateway(node, answer -> {
      if (!answer.acknowledged()) {
        failed(List.of(key), answer.outcome().isRefusal() ? missing : unreachable);
        return;
      }
      acknowledgedElsewhere(answer.node());
      if (plan.enough() == 0 || counted < plan.enough()) {
        steps.relay(
            node,
            toSites(),
            report -> reported(
                List.of(key),
                report.map(each -> new SyncReport(
                    each.result(),
                    each.completeSites().contains(SiteNames.OWN) ? Set.of(key) : Set.of()))));
      }
    });
  }

  private void relayToSites(NodeId peer, List<String> keys) {
    relayThrough(peer, toSites().addAllSites(keys), report -> reported(keys, report));
  }

  private RelayRequest.Builder toSites() {
    return RelayRequest.newBuilder()
        .setHops(plan.hops())
        .setEnough(plan.enough() == 0 ? 0 : Math.max(1, plan.enough() - counted));
  }

  private void relayThrough(
      NodeId peer, RelayRequest.Builder request, Consumer<Optional<SyncReport>> then) {
    steps.deliverToGateway(peer, answer -> {
      if (answer.acknowledged()) {
        steps.relay(peer, request, then);
      } else {
        then.accept(Optional.empty());
      }
    });
  }

  private void reported(List<String> keys, Optional<SyncReport> report) {
    if (report.isEmpty()) {
      failed(keys, unreachable);
      return;
    }
    keys.forEach(awaitedSites::remove);
    keys.stream().filter(report.get().completeSites()::contains).forEach(completeSites::add);
    report.get().result().acknowledged().forEach(this::acknowledgedElsewhere);
    missing.addAll(report.get().result().missing());
    unreachable.addAll(report.get().result().unreachable());
  }

  private void acknowledgedElsewhere(NodeInfo node) {
    if (!plan.isOfTombstones() && acknowledged.add(node)) {
      counted++;
    }
  }

  private void failed(List<String> keys, Set<NodeInfo> outcome) {
    for (String key : keys) {
      awaitedSites.remove(key);
      outcome.add(describe(key));
    }
  }

  /** Away from the origin, "parent site" would name the wrong one. */
  private NodeInfo describe(String key) {
    NeighbourSite site = scope.directory().view().sites().get(key);
    String name = site == null ? "" : site.record().getOutline().getName();
    return SyncReport.site(plan.role() == Role.ENTRY && !name.isEmpty() ? name : key);
  }

  /** Ends the sync. Nodes that were never asked, because the local flush took too long, also count as missing. */
  private void timedOut() {
    if (unflushed > 0) {
      await();
    }
    missing.addAll(awaitedNodes.values());
    failed(List.copyOf(awaitedSites), missing);
    finish();
  }

  /** Nodes that have not responded when enough others have are in no list of the result. */
  private void finish() {
    if (plan.sites().contains(SiteNames.OWN)
        && unflushed == 0
        && awaitedNodes.isEmpty()
        && !hasPeerFailed
        && !scope.directory().hasYetToMeetSite()) {
      completeSites.add(SiteNames.OWN);
    }
    over.complete(null);
    reply.complete(new SyncReport(
        new SyncResult(sorted(acknowledged), sorted(missing), sorted(unreachable)), completeSites));
    runner.stop();
  }

  private static List<NodeInfo> sorted(Set<NodeInfo> nodes) {
    return nodes.stream()
        .sorted(Comparator.comparing(NodeInfo::nodeId).thenComparing(NodeInfo::name))
        .toList();
  }
}
