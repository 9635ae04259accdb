package io.miso.node.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.direct.FrameReader;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.security.NodeTls;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SitePermit;
import io.miso.node.socket.FramedChannel;
import java.io.IOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A stream to a peer on a direct connection. It has the limits of a gRPC stream. */
final class DirectPeerStream implements PeerStream, FramedChannel.Endpoint {

  /** The values of {@link #reading}. */
  private static final int READY = 0;

  private static final int HANDLING = 1;
  private static final int HANDLING_AND_AWAITED = 2;

  private final FramedChannel channel;
  private final String remote;
  private final NodeSettings.Replication settings;
  private final LimitCounts limits;
  private final boolean isEncrypted;
  private final Optional<SitePermit> permit;
  private final StreamHandler handler;
  private final Queue<PeerFrame> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger queuedFrames = new AtomicInteger();
  private final AtomicInteger reading = new AtomicInteger(READY);
  private volatile boolean isClosing;
  private volatile @Nullable Throwable failure;
  private boolean hasInputEnded;

  DirectPeerStream(
      FramedChannel channel,
      String remote,
      NodeSettings.Replication settings,
      LimitCounts limits,
      Function<PeerStream, StreamHandler> handlers) {
    this.channel = channel;
    this.remote = remote;
    this.settings = settings;
    this.limits = limits;
    this.isEncrypted = channel.session().isPresent();
    this.permit = channel.session().flatMap(NodeTls::permitOf);
    this.handler = handlers.apply(this);
  }

  @Override
  public void send(PeerFrame frame) {
    if (isClosing) {
      return;
    }
    long bytes = frame.getSerializedSize();
    long before = queuedBytes.getAndAdd(bytes);
    if (before > 0 && before + bytes > FrameQueue.maxBytes(settings)) {
      fail(FrameQueue.notReading(before + " bytes are queued"));
    } else if (queuedFrames.incrementAndGet() > FrameQueue.CAPACITY) {
      fail(FrameQueue.notReading(FrameQueue.CAPACITY + " frames are queued"));
    } else {
      queue.add(frame);
      channel.sendNow();
    }
  }

  @Override
  public void close() {
    isClosing = true;
    channel.finishSoon();
  }

  @Override
  public String remote() {
    return remote;
  }

  @Override
  public boolean isEncrypted() {
    return isEncrypted;
  }

  @Override
  public Optional<SitePermit> permit() {
    return permit;
  }

  /** Closes a stream that has not started, without reading a frame. */
  void refuse(IOException cause) {
    failure = cause;
    close();
  }

  private void fail(Throwable cause) {
    failure = cause;
    isClosing = true;
    channel.abort(String.valueOf(cause.getMessage()));
  }

  /** If this returns false, the end of the handling wakes the channel. */
  @Override
  public boolean wantsFrame() {
    return failure == null && reading.compareAndExchange(HANDLING, HANDLING_AND_AWAITED) == READY;
  }

  @Override
  public boolean admits(long length) {
    if (length > settings.maxFrameBytes()) {
      fail(new PeerFaultException("sent a frame of " + length
          + " bytes, which exceeds this node's limit of " + settings.maxFrameBytes() + " bytes "
          + limits.refusedBy(Limit.FRAME_BYTES)));
    }
    return length <= settings.maxFrameBytes();
  }

  @Override
  public void receive(FrameReader reader) throws InvalidProtocolBufferException {
    PeerFrame frame = reader.take(PeerFrame.parser(), FrameReader.USUAL_DEPTH);
    reading.set(HANDLING);
    handler.onFrame(frame).whenComplete((done, error) -> {
      if (error != null) {
        fail(error);
      } else if (reading.getAndSet(READY) == HANDLING_AND_AWAITED) {
        channel.wake();
      }
    });
  }

  @Override
  public void rejected(InvalidProtocolBufferException cause) {
    fail(PeerFaults.malformed(cause));
  }

  @Override
  public boolean isPeer() {
    return true;
  }

  @Override
  public void overBudget(long budgetBytes) {
    fail(new IOException("incomplete frames use more than " + budgetBytes + " bytes of heap "
        + limits.refusedBy(Limit.HEAP)));
  }

  @Override
  public void inputEnded() {
    hasInputEnded = true;
    channel.finishSoon();
  }

  @Override
  public @Nullable PeerFrame nextFrame() {
    PeerFrame frame = queue.poll();
    if (frame != null) {
      queuedFrames.decrementAndGet();
      queuedBytes.addAndGet(-frame.getSerializedSize());
    }
    return frame;
  }

  /** After {@link #close}, frames are still read for a moment, because the peer's last one may say why it closes too. */
  @Override
  public boolean isFinished() {
    return hasInputEnded && queue.isEmpty() && wantsFrame();
  }

  @Override
  public boolean hasSentAll() {
    return isClosing && queue.isEmpty();
  }

  @Override
  public void closed(@Nullable Throwable cause) {
    boolean wasOrderly = isClosing || hasInputEnded;
    isClosing = true;
    queue.clear();
    handler.onClosed(failure != null || wasOrderly ? failure : cause);
  }
}
