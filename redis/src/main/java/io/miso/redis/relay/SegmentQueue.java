package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.node.primary.PeerLink;
import java.util.ArrayDeque;
import java.util.Deque;

/** Packs the segments of all tunnels to one peer into frames, within the stream's window. Each tunnel bounds its own share of the queue. */
final class SegmentQueue {

  /** A frame ends with the segment that reaches this size, so it stays below the smallest frame limit. */
  private static final int PART_BYTES = 24 * 1024;

  private final PeerLink peer;
  private final Deque<TunnelSegment> segments = new ArrayDeque<>();
  private long sent;
  private long confirmed;
  private long handled;
  private long reported;

  SegmentQueue(PeerLink peer) {
    this.peer = peer;
  }

  /** Queues a segment, in parts if it is large. The last part has the signal and the progress. */
  void add(TunnelSegment.Builder segment) {
    while (segment.getData().size() > PART_BYTES) {
      ByteString data = segment.getData();
      segments.add(partOf(segment).setData(data.substring(0, PART_BYTES)).build());
      segment.setData(data.substring(PART_BYTES));
    }
    while (segment.getState().size() > PART_BYTES) {
      ByteString state = segment.getState();
      segments.add(partOf(segment).setState(state.substring(0, PART_BYTES)).build());
      segment.setState(state.substring(PART_BYTES));
    }
    segments.add(segment.build());
  }

  private static TunnelSegment.Builder partOf(TunnelSegment.Builder whole) {
    return TunnelSegment.newBuilder().setTunnel(whole.getTunnel()).setToOrigin(whole.getToOrigin());
  }

  /** Notes that a frame of the peer has been handled. */
  void handled(RedisFrame frame) {
    confirmed = Math.max(confirmed, frame.getHandled());
    handled += frame.getSegmentsCount() == 0 ? 0 : PeerLink.cost(frame);
  }

  boolean hasWindow() {
    return sent - confirmed < PeerLink.WINDOW_BYTES;
  }

  /** Sends what the window allows. */
  void flush() {
    while (!segments.isEmpty() && hasWindow()) {
      RedisFrame.Builder frame = RedisFrame.newBuilder();
      for (int bytes = 0; bytes < PART_BYTES && !segments.isEmpty(); ) {
        TunnelSegment next = segments.remove();
        frame.addSegments(next);
        bytes += next.getSerializedSize();
      }
      sent += PeerLink.cost(send(frame));
    }
    if (handled - reported >= PeerLink.WINDOW_BYTES / 4) {
      var unused = send(RedisFrame.newBuilder());
    }
  }

  private RedisFrame send(RedisFrame.Builder builder) {
    RedisFrame frame = builder.setHandled(handled).build();
    reported = handled;
    peer.send(frame);
    return frame;
  }
}
