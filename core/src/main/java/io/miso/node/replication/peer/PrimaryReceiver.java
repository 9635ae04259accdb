package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Mailbox;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the frames about primaries, triggers and relayed clients out of a stream, and passes the others on. */
record PrimaryReceiver(
    PeerLink peer,
    Primaries primaries,
    Mailbox<Consumer<PeersCore>> core,
    StreamLink.Receiver others)
    implements StreamLink.Receiver {

  @Override
  public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
    if (frame.hasCalls()) {
      primaries.received(peer, frame.getCalls());
      handled.run();
    } else if (frame.hasRedis()) {
      primaries.received(peer, frame.getRedis());
      handled.run();
    } else if (frame.hasFailover()) {
      core.tell(peers -> peers.failover().received(frame.getFailover(), peer));
      // The feed's window limits what can wait for the actor.
      handled.run();
    } else if (frame.hasTrigger()) {
      primaries.received(peer, frame.getTrigger(), handled);
    } else if (frame.hasPrimary()) {
      core.tell(peers -> {
        peers.primary().received(frame.getPrimary(), peer);
        handled.run();
      });
    } else {
      others.frame(link, frame, handled);
    }
  }

  @Override
  public void closed(StreamLink link, @Nullable Throwable cause) {
    primaries.closed(peer);
    others.closed(link, cause);
  }
}
