package io.miso.node.replication.peer;

import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionView;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PrimaryHost.Delivery;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.runtime.Mailbox;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Runs a {@link Handoff} in the actor of {@link PeersCore}. */
record PeersHandoffHost(
    PeerScope scope, PeerTable table, PeersCore peers, Mailbox<DiscoveryCommand> discovery)
    implements Handoff.Host {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @Override
  public FunctionView view() {
    return scope.directory().view();
  }

  @Override
  public Set<String> functions() {
    Set<String> functions = new HashSet<>(scope.objects().table().functions());
    functions.removeIf(view()::isOrdered);
    return functions;
  }

  @Override
  public boolean isReachable(NodeId peer) {
    FetchTarget target = table.fetchTarget(peer);
    return target != null && target.isReachable();
  }

  @Override
  public Optional<NodeId> parent(String function) {
    return Optional.ofNullable(
            scope.directory().topology().connections().uplinkTo(SiteNames.PARENT))
        .filter(uplink -> uplink.functions().contains(function))
        .map(UplinkState::node);
  }

  @Override
  public boolean takesEverything(NodeId peer) {
    PeerIdentity identity = table.identity(peer);
    SiteLink uplink = identity == null ? null : identity.uplink();
    return uplink == null || uplink.grant().writable().equals(Prefixes.ALL);
  }

  @Override
  public void announce(Map<String, NodeId> keepers) {
    discovery.tell(new DiscoveryCommand.Leave(keepers));
  }

  @Override
  public void deliver(String function, NodeId peer, Consumer<Delivery> result) {
    peers.deliver(function, peer, result);
  }

  @Override
  public void later(Runnable task) {
    peers.later("handoff", POLL_INTERVAL, task);
  }

  @Override
  public long nowMs() {
    return scope.clock().steadyMillis();
  }
}
