package io.miso.node.primary;

import io.miso.grpc.replication.v1.CallFrame;
import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.TriggerFrame;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One stream to a node of this site that knows primaries. Redis frames bypass the peer's actor. Thread-safe. */
public final class PeerLink {

  /** The maximum {@linkplain #cost cost} of the Redis frames that the receiver has not handled. */
  public static final long WINDOW_BYTES = 1 << 20;

  /** The maximum number of frames with relayed calls that the receiver has not handled. */
  public static final int WINDOW_CALL_FRAMES = 32;

  /** Keeps the number of frames in a window below the limit of a stream's queue. */
  private static final int MIN_FRAME_COST = 1024;

  /** Frames without segments are outside the window, and few. */
  private static final long MAX_QUEUED_BYTES = 4 * WINDOW_BYTES;

  private final PeerIdentity identity;
  private final StreamLink stream;
  private final Queue<RedisFrame> received = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  final AtomicInteger queuedCallFrames = new AtomicInteger();
  volatile boolean isSuspected;
  volatile boolean isClosed;

  /** True once the peer's membership record has arrived. Its assignments precede that. */
  volatile boolean isHeard;

  /** True once a heartbeat has followed the record. The records of the other nodes that the peer knows precede that. */
  volatile boolean hasListedNodes;

  PeerLink(PeerIdentity identity, StreamLink stream) {
    this.identity = identity;
    this.stream = stream;
  }

  public PeerIdentity identity() {
    return identity;
  }

  public boolean isClosed() {
    return isClosed;
  }

  public boolean isReachable() {
    return !isClosed && !isSuspected;
  }

  /** Returns what a frame with segments takes of the window. */
  public static long cost(RedisFrame frame) {
    return Math.max(MIN_FRAME_COST, frame.getSerializedSize());
  }

  public void send(TriggerFrame.Builder frame) {
    stream.send(PeerFrame.newBuilder().setTrigger(frame).build());
  }

  public void send(CallFrame frame) {
    stream.send(PeerFrame.newBuilder().setCalls(frame).build());
  }

  public void send(RedisFrame frame) {
    stream.send(PeerFrame.newBuilder().setRedis(frame).build());
  }

  public boolean hasListedNodes() {
    return hasListedNodes;
  }

  public void send(FailoverMessage.Builder message) {
    stream.send(PeerFrame.newBuilder().setFailover(message).build());
  }

  public void send(PrimaryMessage.Builder message) {
    stream.send(PeerFrame.newBuilder().setPrimary(message).build());
  }

  void add(RedisFrame frame) {
    if (queuedBytes.addAndGet(cost(frame)) > MAX_QUEUED_BYTES) {
      fail("sent more Redis traffic than this node has confirmed");
    } else {
      received.add(frame);
    }
  }

  /** Returns the next Redis frame from the peer, or null. */
  public @Nullable RedisFrame poll() {
    RedisFrame frame = received.poll();
    if (frame != null) {
      queuedBytes.addAndGet(-cost(frame));
    }
    return frame;
  }

  /** Closes the stream because the peer has violated the protocol. */
  public void fail(String fault) {
    stream.abandon(new PeerFaultException(fault));
  }

  /** Returns true, because every supported release has triggers. */
  public boolean knowsTriggers() {
    return true;
  }
}
