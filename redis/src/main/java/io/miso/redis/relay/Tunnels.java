package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.grpc.replication.v1.TunnelSegment.Signal;
import io.miso.grpc.replication.v1.UnsafeSample;
import io.miso.node.primary.PeerLink;
import io.miso.redis.context.ServerContext;
import io.miso.redis.net.Connection;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The tunnels between this Redis port and those of its peers. */
public final class Tunnels {

  /** The server, as its peers use it. */
  public interface Host {
    /** Serves a client of another node, or turns it away. */
    void admit(Guest guest);

    /** Takes a peer's sample of keys. */
    void sampled(PeerLink peer, UnsafeSample sample);

    /** Merges a peer's parameters. Returns false if the peer has to repeat them. */
    boolean shared(PeerLink peer, FunctionState parameters);

    /** Takes a peer's receipts for pops. The result is false if the peer has to repeat them. */
    void receipts(FunctionState receipts, Consumer<Boolean> result);
  }

  final ServerContext context;
  final Host host;
  private final Map<PeerLink, TunnelLink> links = new LinkedHashMap<>();
  private boolean isFlushDue;

  public Tunnels(ServerContext context, Host host) {
    this.context = context;
    this.host = host;
  }

  /** Continues a client's connection on the primary. */
  public Relay open(PeerLink primary, Connection connection, ClientState state, Relay.Owner owner) {
    return new Relay(link(primary), connection, state, owner);
  }

  /** Sends a function's state to its next primary. The result is false if that has not taken it. */
  public void transfer(PeerLink successor, FunctionState state, Consumer<Boolean> result) {
    send(successor, Signal.TRANSFER, state, result);
  }

  /** Sends a peer a function's parameters. The result is false if it has not merged them. */
  public void share(PeerLink peer, FunctionState parameters, Consumer<Boolean> result) {
    send(peer, Signal.SHARE, parameters, result);
  }

  /** Sends a primary the receipts for pops. The result is false if it has not confirmed them. */
  public void sendReceipts(PeerLink primary, FunctionState receipts, Consumer<Boolean> result) {
    send(primary, Signal.RECEIPTS, receipts, result);
  }

  private void send(PeerLink peer, Signal signal, FunctionState state, Consumer<Boolean> result) {
    Transfer transfer = new Transfer(link(peer), result);
    transfer.link.send(transfer.segment(signal).setState(state.toByteString()));
  }

  private TunnelLink link(PeerLink peer) {
    return links.computeIfAbsent(peer, same -> new TunnelLink(this, peer));
  }

  /** Handles the frames that peers have sent. */
  public void receive(Collection<PeerLink> peers) {
    peers.forEach(peer -> link(peer).receive());
  }

  /** Ends the tunnels to unreachable peers. */
  public void checkLinks() {
    for (TunnelLink link : List.copyOf(links.values())) {
      if (!link.peer.isReachable()) {
        boolean isClosed = link.peer.isClosed();
        // A primary that stops returns its guests just before it closes the stream.
        link.receive();
        link.breakAll();
        if (isClosed) {
          links.remove(link.peer);
        }
      }
    }
  }

  /** Sends the queued segments after the tasks that are already waiting, so that one frame has the segments of many clients. */
  void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      context.execute(this::flush);
    }
  }

  public void flush() {
    isFlushDue = false;
    links.values().forEach(TunnelLink::flush);
  }

  /** The origin's end of a tunnel that has only a {@link FunctionState}. */
  private static final class Transfer implements Tunnel {
    private final TunnelLink link;
    private final Consumer<Boolean> result;
    private final long id;

    private Transfer(TunnelLink link, Consumer<Boolean> result) {
      this.link = link;
      this.result = result;
      this.id = link.open(this);
    }

    private TunnelSegment.Builder segment(Signal signal) {
      return TunnelSegment.newBuilder().setTunnel(id).setSignal(signal);
    }

    @Override
    public void received(TunnelSegment answer, ByteString state) {
      end(answer.getSignal() == Signal.OPENED);
    }

    @Override
    public void broken() {
      end(false);
    }

    private void end(boolean isTaken) {
      link.send(segment(Signal.CLOSE));
      result.accept(isTaken);
    }
  }
}
