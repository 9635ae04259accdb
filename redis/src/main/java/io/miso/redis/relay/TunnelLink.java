package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.grpc.replication.v1.TunnelSegment.Signal;
import io.miso.node.primary.PeerLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tunnels on the stream to one peer, in both directions. */
final class TunnelLink {

  /** A state has a client's transaction, its subscriptions and one more request, and each is limited to one client buffer. */
  private static final int CLIENT_BUFFERS_PER_STATE = 3;

  final PeerLink peer;
  final Tunnels owner;
  private final SegmentQueue queue;

  /** The tunnels that this node has opened. */
  private final Map<Long, Tunnel> outgoing = new HashMap<>();

  private final Map<Long, Tunnel> incoming = new HashMap<>();
  private long lastTunnel;

  /** The parts of a state so far. They are consecutive on the stream. */
  private ByteString state = ByteString.EMPTY;

  private boolean isStateTooLarge;

  TunnelLink(Tunnels owner, PeerLink peer) {
    this.owner = owner;
    this.peer = peer;
    this.queue = new SegmentQueue(peer);
  }

  /** Registers the origin's end of a new tunnel, and returns its id. */
  long open(Tunnel origin) {
    outgoing.put(++lastTunnel, origin);
    return lastTunnel;
  }

  /** Queues a segment. Its tunnel is forgotten if the segment is the last one. */
  void send(TunnelSegment.Builder segment) {
    if (isLast(segment.getSignal())) {
      (segment.getToOrigin() ? incoming : outgoing).remove(segment.getTunnel());
    }
    if (!peer.isClosed()) {
      queue.add(segment);
      owner.flushSoon();
    }
  }

  private static boolean isLast(Signal signal) {
    return signal == Signal.RETURN || signal == Signal.CLOSE;
  }

  /** Returns true if segments wait for the peer. */
  boolean isCongested() {
    return !queue.hasWindow();
  }

  void flush() {
    queue.flush();
  }

  /** Handles the frames that have arrived. */
  void receive() {
    try {
      for (RedisFrame frame = peer.poll(); frame != null; frame = peer.poll()) {
        for (TunnelSegment segment : frame.getSegmentsList()) {
          receive(segment);
        }
        if (frame.hasUnsafe()) {
          owner.host.sampled(peer, frame.getUnsafe());
        }
        queue.handled(frame);
        owner.flushSoon();
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      peer.fail("sent a malformed state of a Redis client (" + e.getMessage() + ")");
    }
  }

  private void receive(TunnelSegment segment) throws InvalidProtocolBufferException {
    if (!segment.getState().isEmpty() && !isStateTooLarge) {
      long maxBytes =
          (long) CLIENT_BUFFERS_PER_STATE * owner.context.settings().clientBufferBytes();
      isStateTooLarge =
          (long) state.size() + segment.getState().size() > Math.min(Integer.MAX_VALUE, maxBytes);
      state = isStateTooLarge ? ByteString.EMPTY : state.concat(segment.getState());
    }
    if (segment.getSignal() == Signal.NONE) {
      deliver(segment, ByteString.EMPTY);
      return;
    }
    ByteString complete = state;
    boolean isRefused = isStateTooLarge;
    state = ByteString.EMPTY;
    isStateTooLarge = false;
    if (isRefused) {
      deliver(segment.toBuilder().setSignal(Signal.CLOSE).build(), complete);
      send(answerTo(segment).setSignal(Signal.CLOSE));
    } else if (segment.getSignal() == Signal.OPEN) {
      Guest guest = new Guest(this, segment.getTunnel(), ClientState.parseFrom(complete));
      incoming.put(segment.getTunnel(), guest);
      owner.host.admit(guest);
    } else if (segment.getSignal() == Signal.TRANSFER) {
      owner.context.restore(FunctionState.parseFrom(complete));
      send(answerTo(segment).setSignal(Signal.OPENED));
    } else if (segment.getSignal() == Signal.SHARE) {
      boolean isTaken = owner.host.shared(peer, FunctionState.parseFrom(complete));
      send(answerTo(segment).setSignal(isTaken ? Signal.OPENED : Signal.CLOSE));
    } else if (segment.getSignal() == Signal.RECEIPTS) {
      owner.host.receipts(
          FunctionState.parseFrom(complete),
          isTaken -> send(answerTo(segment).setSignal(isTaken ? Signal.OPENED : Signal.CLOSE)));
    } else {
      deliver(segment, complete);
    }
  }

  private static TunnelSegment.Builder answerTo(TunnelSegment segment) {
    return TunnelSegment.newBuilder()
        .setTunnel(segment.getTunnel())
        .setToOrigin(!segment.getToOrigin());
  }

  /** Segments that cross the last one of this end are dropped. */
  private void deliver(TunnelSegment segment, ByteString complete)
      throws InvalidProtocolBufferException {
    Map<Long, Tunnel> tunnels = segment.getToOrigin() ? outgoing : incoming;
    Tunnel tunnel = tunnels.get(segment.getTunnel());
    if (tunnel != null) {
      tunnel.received(segment, complete);
      if (isLast(segment.getSignal())) {
        tunnels.remove(segment.getTunnel());
      }
    }
  }

  /** Ends all tunnels. The stream may still be open, if the peer is only suspected. */
  void breakAll() {
    List.copyOf(outgoing.values()).forEach(Tunnel::broken);
    List.copyOf(incoming.values()).forEach(Tunnel::broken);
  }
}
