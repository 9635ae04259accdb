package io.miso.node.replication.broadcast;

import io.miso.grpc.replication.v1.Broadcast;
import io.miso.grpc.replication.v1.ChannelMessage;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SubscriberCount;
import io.miso.grpc.replication.v1.TopicKind;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The pub/sub traffic on one stream. Its frames have a small window of their own, so they cannot fill the transport's queue or put much data ahead of
 * a batch. Only the peer's actor may call the public methods.
 */
public final class BroadcastLink {
  private static final long MAX_WINDOW_BYTES = 512 * 1024;
  private static final long MAX_FRAME_BYTES = 64 * 1024;

  /** On an uplink with a bandwidth limit, the limits are fractions of this many seconds of it, so that messages do not go stale in the queue. */
  private static final long PENDING_SECONDS = 16;

  private static final long MIN_PENDING_BYTES = 64 * 1024;

  /**
   * The peer at the other end.
   *
   * @param maxFrameBytes the largest frame that it accepts
   * @param replicates tests a function; thread-safe
   * @param actor runs tasks on the peer's actor
   * @param stream sends a frame
   * @param barrier runs an action in a later task of the actor, once the peer has the earlier writes to some functions' databases or is too slow
   * @param timer runs an action on the actor after a delay
   */
  public record Target(
      Neighbour neighbour,
      long maxFrameBytes,
      Predicate<String> replicates,
      Executor actor,
      Consumer<PeerFrame> stream,
      BiConsumer<Set<String>, Runnable> barrier,
      BiConsumer<Duration, Runnable> timer) {}

  private record Unconfirmed(long sequence, int bytes, int messages) {}

  final SubscriberCounts theirs = new SubscriberCounts();

  /** The wildcards that replace a child's interests beyond the limit. */
  final SubscriberCounts overflow = new SubscriberCounts();

  private final Broadcasts node;
  private final Target peer;
  private final BroadcastQueue queue;
  private final long maxMessageBytes;
  private final long windowBytes;
  private final long frameBytes;

  /** 0 for no limit. */
  private final long bytesPerSecond;

  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final Deque<Unconfirmed> unconfirmed = new ArrayDeque<>();
  private long unconfirmedBytes;
  private long lastSent;
  private long lastReceived;

  /** The size of the received frames that the listener has yet to handle. */
  private long unhandledBytes;

  private boolean isPaused;
  private boolean isClosed;

  private BroadcastLink(Broadcasts node, Target peer, SubscriberCounts told, long setting) {
    this.node = node;
    this.peer = peer;
    SiteLink uplink = peer.neighbour().uplink();
    this.bytesPerSecond = uplink == null ? 0 : uplink.terms().bytesPerSecond();
    long pendingBytes = bytesPerSecond == 0
        ? setting
        : Math.min(
            setting,
            Math.max(MIN_PENDING_BYTES, PENDING_SECONDS * Math.min(setting, bytesPerSecond)));
    this.frameBytes = Math.min(
        uplink == null
            ? MAX_FRAME_BYTES
            : Math.min(MAX_FRAME_BYTES, uplink.terms().batchBytes()),
        peer.maxFrameBytes() / 4);
    this.queue = new BroadcastQueue(told, peer.neighbour()::isToldOf, pendingBytes / 2);
    this.maxMessageBytes = Math.min(pendingBytes / 4, peer.maxFrameBytes() / 2);
    this.windowBytes = Math.max(1, Math.min(MAX_WINDOW_BYTES, pendingBytes / 8));
  }

  /**
   * Starts the exchange, with all of this node's subscriber counts.
   *
   * @param pendingBytes the setting {@code miso.replication.pending-bytes}, of which the limits are fractions
   */
  public static BroadcastLink open(Broadcasts node, Target peer, long pendingBytes) {
    BroadcastLink link = node.subscribers.open(
        peer.neighbour(), told -> new BroadcastLink(node, peer, told, pendingBytes));
    if (peer.neighbour().uplink() == null) {
      node.remote.add(link.theirs);
    }
    return link;
  }

  Neighbour neighbour() {
    return peer.neighbour();
  }

  /** Returns true if the child site at the other end, or one below it, may have a subscriber. */
  boolean wants(Topic channel) {
    return Interests.match(theirs, channel) || Interests.match(overflow, channel);
  }

  boolean replicates(String function) {
    return peer.replicates().test(function);
  }

  void offer(Envelope envelope) {
    if (envelope.message().weight() <= maxMessageBytes
        && queue.add(neighbour().uplink() == null ? envelope : envelope.withoutSite())) {
      wake();
    } else {
      node.lost.increment();
    }
  }

  void countChanged(Topic topic) {
    queue.changed(topic);
    wake();
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      peer.actor().execute(() -> {
        isWoken.set(false);
        flush();
      });
    }
  }

  private void flush() {
    Set<String> functions = queue.beginBarrier();
    if (!functions.isEmpty()) {
      peer.barrier().accept(functions, () -> {
        queue.endBarrier();
        flush();
      });
    }
    while (!isClosed && !isPaused && unconfirmedBytes < windowBytes && queue.hasFrame()) {
      Broadcast frame = queue.take(frameBytes).setSequence(++lastSent).build();
      unconfirmed.add(
          new Unconfirmed(lastSent, frame.getSerializedSize(), frame.getMessagesCount()));
      unconfirmedBytes += frame.getSerializedSize();
      peer.stream().accept(PeerFrame.newBuilder().setBroadcast(frame).build());
      if (bytesPerSecond > 0) {
        pauseAfter(frame.getSerializedSize());
      }
    }
  }

  /** Leaves half of the bandwidth limit to replication. */
  private void pauseAfter(long bytes) {
    isPaused = true;
    peer.timer().accept(Duration.ofMillis(1 + 2_000 * bytes / bytesPerSecond), () -> {
      isPaused = false;
      flush();
    });
  }

  /** Handles the peer's confirmation of all frames up to a sequence number. */
  public void confirmed(long sequence) {
    while (!unconfirmed.isEmpty() && unconfirmed.element().sequence() <= sequence) {
      unconfirmedBytes -= unconfirmed.remove().bytes();
    }
    flush();
  }

  /**
   * Handles a frame of the peer. The messages of a peer that exceeds the window are dropped.
   *
   * @throws MalformedStateException if a channel is outside the uplink's grant; the frame then has no effect
   */
  public void received(Broadcast frame) throws MalformedStateException {
    if (frame.getSequence() <= lastReceived) {
      return;
    }
    List<Envelope> messages = messages(frame);
    lastReceived = frame.getSequence();
    if (frame.getReplacesCounts()) {
      node.subscribers.forget(this);
    }
    for (SubscriberCount count : frame.getCountsList()) {
      node.subscribers.heard(
          this,
          new Topic(count.getFunction(), count.getKind(), count.getName()),
          count.getSubscribers());
    }
    if (unhandledBytes > MAX_WINDOW_BYTES) {
      node.lost.add(frame.getMessagesCount());
      return;
    }
    long sequence = frame.getSequence();
    int bytes = frame.getSerializedSize();
    unhandledBytes += bytes;
    node.received(
        neighbour(), messages, () -> peer.actor().execute(() -> handled(sequence, bytes)));
  }

  private List<Envelope> messages(Broadcast frame) throws MalformedStateException {
    List<Envelope> messages = new ArrayList<>(frame.getMessagesCount());
    for (ChannelMessage each : frame.getMessagesList()) {
      if (each.getKind() == TopicKind.TOPIC_KIND_CHANNEL
          || each.getKind() == TopicKind.TOPIC_KIND_SHARD_CHANNEL) {
        messages.add(decode(each));
      }
    }
    return messages;
  }

  private Envelope decode(ChannelMessage encoded) throws MalformedStateException {
    SiteLink uplink = neighbour().uplink();
    long origin = encoded.getOrigin();
    if (uplink == null) {
      return Envelope.of(encoded, origin, encoded.getFromSite());
    }
    Envelope message = Envelope.of(
        encoded, uplink.isToParent() ? origin : Origins.below(uplink.site(), origin), uplink.key());
    if (message.channel().name().size() > Topic.MAX_NAME_BYTES
        || !uplink.mayReceive(MessageRoutes.asObject(message.channel()))) {
      throw new MalformedStateException("a message on a channel outside the uplink's grant");
    }
    return message;
  }

  private void handled(long sequence, int bytes) {
    unhandledBytes -= bytes;
    if (!isClosed) {
      peer.stream().accept(PeerFrame.newBuilder().setBroadcastHandled(sequence).build());
    }
  }

  /** Ends the exchange, because the stream has ended. Forgets the peer's subscribers. */
  public void close() {
    isClosed = true;
    node.subscribers.close(this);
    node.remote.remove(theirs);
    node.lost.add(
        queue.close() + unconfirmed.stream().mapToLong(Unconfirmed::messages).sum());
    unconfirmed.clear();
  }
}
