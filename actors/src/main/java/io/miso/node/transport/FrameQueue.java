package io.miso.node.transport;

import akka.NotUsed;
import akka.grpc.GrpcServiceException;
import akka.japi.Pair;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.BoundedSourceQueue;
import akka.stream.Materializer;
import akka.stream.QueueOfferResult;
import akka.stream.StreamSubscriptionTimeoutTerminationMode;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.AsPublisher;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.grpc.Status;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SitePermit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sending half of a stream: a bounded queue. */
final class FrameQueue implements PeerStream {
  private static final Logger log = LoggerFactory.getLogger(FrameQueue.class);

  /**
   * The maximum number of frames. Batches are bounded by their window, but fetch requests come in
   * bursts: a function that uses a thousand new names at once asks a peer about each. The queue is
   * also bounded in bytes.
   */
  static final int CAPACITY = 10_000;

  /** Time for the last frames to be sent before the receiving half is closed too. */
  private static final Duration LINGER = Duration.ofSeconds(1);

  /** A JVM with a fraction of a core needs more than Akka's five seconds to load gRPC's client. */
  private static final Attributes AWAITS_CLIENT = ActorAttributes.streamSubscriptionTimeout(
      Duration.ofMinutes(1), StreamSubscriptionTimeoutTerminationMode.cancel());

  private final Materializer materializer;
  private final String remote;
  private final BoundedSourceQueue<PeerFrame> queue;
  private final Source<PeerFrame, NotUsed> frames;
  private final CompletableFuture<UniqueKillSwitch> receiving = new CompletableFuture<>();

  private final AtomicBoolean completed = new AtomicBoolean();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final long maxWaitingBytes;
  private volatile @Nullable PeerFaultException fault;
  private volatile boolean isEncrypted;
  private volatile Optional<SitePermit> permit = Optional.empty();

  /**
   * Creates an empty queue.
   *
   * @param maxWaitingBytes the limit for queued bytes; a single frame may exceed it
   */
  FrameQueue(Materializer materializer, String remote, long maxWaitingBytes) {
    this.materializer = materializer;
    this.remote = remote;
    this.maxWaitingBytes = maxWaitingBytes;
    Sink<PeerFrame, Publisher<PeerFrame>> publisher =
        Sink.<PeerFrame>asPublisher(AsPublisher.WITH_FANOUT).addAttributes(AWAITS_CLIENT);
    Pair<BoundedSourceQueue<PeerFrame>, Publisher<PeerFrame>> queued =
        Source.<PeerFrame>queue(CAPACITY).toMat(publisher, Keep.both()).run(materializer);
    this.queue = queued.first();
    this.frames = Source.fromPublisher(queued.second()).map(this::taken);
  }

  /** Returns the limit for queued bytes. Batches are bounded by their window, but a peer may ask for any number of states. */
  static long maxBytes(NodeSettings.Replication settings) {
    return 2 * settings.pendingBytes();
  }

  static PeerFaultException notReading(String queued) {
    return new PeerFaultException("is not reading its stream (" + queued + ")");
  }

  Source<PeerFrame, NotUsed> frames() {
    return frames;
  }

  /** Marks the stream as encrypted and its peer as authenticated. */
  void encrypted() {
    isEncrypted = true;
  }

  @Override
  public boolean isEncrypted() {
    return isEncrypted;
  }

  /** Records the limits in the peer's certificate. Call this before its first frame is handled. */
  void limitTo(Optional<SitePermit> limits) {
    permit = limits;
  }

  @Override
  public Optional<SitePermit> permit() {
    return permit;
  }

  void closesWith(UniqueKillSwitch killSwitch) {
    receiving.complete(killSwitch);
  }

  @Override
  public void send(PeerFrame frame) {
    long bytes = frame.getSerializedSize();
    long before = waitingBytes.getAndAdd(bytes);
    if (before > 0 && before + bytes > maxWaitingBytes) {
      cut(before + " bytes are queued");
    } else if (queue.offer(frame) == QueueOfferResult.dropped()) {
      cut(CAPACITY + " frames are queued");
    }
  }

  /** Returns why the stream was closed if the peer was at fault, and otherwise null. */
  @Nullable
  PeerFaultException fault() {
    return fault;
  }

  private PeerFrame taken(PeerFrame frame) {
    waitingBytes.addAndGet(-frame.getSerializedSize());
    return frame;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // shutting down a kill switch does not fail
  public void close() {
    finish(queue::complete);
    receiving.thenAccept(killSwitch -> materializer
        .system()
        .scheduler()
        .scheduleOnce(LINGER, killSwitch::shutdown, materializer.executionContext()));
  }

  @Override
  public String remote() {
    return remote;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // shutting down a kill switch does not fail
  private void cut(String what) {
    PeerFaultException doesNotRead = notReading(what);
    fault = doesNotRead;
    finish(() -> queue.fail(new GrpcServiceException(
        Status.RESOURCE_EXHAUSTED.withDescription(doesNotRead.getMessage()))));
    receiving.thenAccept(UniqueKillSwitch::shutdown);
  }

  /**
   * Completing a queue throws if the peer has already closed the stream, which must not fail the
   * caller.
   */
  private void finish(Runnable end) {
    if (completed.compareAndSet(false, true)) {
      try {
        end.run();
      } catch (IllegalStateException alreadyEnded) {
        log.debug("{} had already closed its stream", remote);
      }
    }
  }
}
