package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.broadcast.BroadcastLink;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.broadcast.Neighbour;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Runner;
import io.miso.node.site.SiteLink;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link BroadcastLink} for as long as a peer's stream is in use. */
final class PeerBroadcasts {
  private record Open(StreamLink stream, BroadcastLink link) {}

  private final PeerScope scope;
  private final Broadcasts node;
  private final Peer peer;
  private final Runner<PeerCore.Command> runner;
  private final Executor actor;
  private @Nullable Open open;

  PeerBroadcasts(PeerScope scope, Broadcasts node, Peer peer, Runner<PeerCore.Command> runner) {
    this.scope = scope;
    this.node = node;
    this.peer = peer;
    this.runner = runner;
    this.actor = task -> runner.tell(core -> task.run());
  }

  void attached(StreamLink stream) {
    closeIfEnded();
    NodeId id = peer.identity().id();
    BroadcastLink.Target target = new BroadcastLink.Target(
        new Neighbour(id, peer.identity().uplink()),
        peer.identity().maxFrameBytes(),
        function -> scope.directory().view().interestedPeers(function).contains(id),
        actor,
        peer::send,
        (functions, done) -> new WriteBarrier(scope, peer, runner, functions, done).start(),
        (delay, action) -> runner.tellAfter(this, delay, core -> action.run()));
    open = new Open(
        stream, BroadcastLink.open(node, target, scope.settings().replication().pendingBytes()));
  }

  void take(PeerFrame frame) throws MalformedStateException {
    if (open != null && frame.hasBroadcast()) {
      open.link().received(frame.getBroadcast());
    } else if (open != null) {
      open.link().confirmed(frame.getBroadcastHandled());
    }
  }

  void tick() {
    SiteLink uplink = peer.identity().uplink();
    if (open != null && uplink != null && uplink.isToParent()) {
      node.checkRelays();
    }
  }

  void closeIfEnded() {
    if (open != null && !peer.uses(open.stream())) {
      open.link().close();
      open = null;
    }
  }
}
