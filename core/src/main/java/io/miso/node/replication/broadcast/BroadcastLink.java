package io.miso.node.replication.broadcast;

import io.miso.grpc.replication.v1.Broadcast;
import io.miso.grpc.replication.v1.ChannelMessage;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SubscriberCount;
import io.miso.grpc.replication.v1.TopicKind;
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

  /**
   * The peer at the other end.
   *
   * @param maxFrameBytes the largest frame that it accepts
   * @param replicates tests a function; thread-safe
   * @param actor runs tasks on the peer's actor
   * @param stream sends a frame
   * @param barrier runs an action in a later task of the actor, once the peer has the earlier writes to some functions' databases or is too slow
   */
  public record Target(
      long maxFrameBytes,
      Predicate<String> replicates,
      Executor actor,
      Consumer<PeerFrame> stream,
      BiConsumer<Set<String>, Runnable> barrier) {}

  private record Unconfirmed(long sequence, int bytes, int messages) {}

  final SubscriberCounts theirs = new SubscriberCounts();

  private final Broadcasts node;
  private final Target peer;
  private final BroadcastQueue queue;
  private final long maxMessageBytes;
  private final long windowBytes;
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final Deque<Unconfirmed> unconfirmed = new ArrayDeque<>();
  private long unconfirmedBytes;
  private long lastSent;
  private long lastReceived;

  /** The size of the received frames that the listener has yet to handle. */
  private long unhandledBytes;

  private boolean isClosed;

  private BroadcastLink(Broadcasts node, Target peer, long pendingBytes) {
    this.node = node;
    this.peer = peer;
    this.queue = new BroadcastQueue(node.local, pendingBytes / 2);
    this.maxMessageBytes = Math.min(pendingBytes / 4, peer.maxFrameBytes() / 2);
    this.windowBytes = Math.max(1, Math.min(MAX_WINDOW_BYTES, pendingBytes / 8));
  }

  /**
   * Starts the exchange, with all of this node's subscriber counts.
   *
   * @param pendingBytes the setting {@code miso.replication.pending-bytes}, of which the limits are fractions
   */
  public static BroadcastLink open(Broadcasts node, Target peer, long pendingBytes) {
    BroadcastLink link = new BroadcastLink(node, peer, pendingBytes);
    node.add(link);
    return link;
  }

  boolean replicates(String function) {
    return peer.replicates().test(function);
  }

  void offer(Message message, boolean followsWrites) {
    if (!replicates(message.channel().function())) {
      return;
    }
    if (message.weight() <= maxMessageBytes && queue.add(message, followsWrites)) {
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
    while (!isClosed && unconfirmedBytes < windowBytes && queue.hasFrame()) {
      Broadcast frame = queue
          .take(Math.min(MAX_FRAME_BYTES, peer.maxFrameBytes() / 4))
          .setSequence(++lastSent)
          .build();
      unconfirmed.add(
          new Unconfirmed(lastSent, frame.getSerializedSize(), frame.getMessagesCount()));
      unconfirmedBytes += frame.getSerializedSize();
      peer.stream().accept(PeerFrame.newBuilder().setBroadcast(frame).build());
    }
  }

  /** Handles the peer's confirmation of all frames up to a sequence number. */
  public void confirmed(long sequence) {
    while (!unconfirmed.isEmpty() && unconfirmed.element().sequence() <= sequence) {
      unconfirmedBytes -= unconfirmed.remove().bytes();
    }
    flush();
  }

  /** Handles a frame of the peer. The messages of a peer that exceeds the window are dropped. */
  public void received(Broadcast frame) {
    if (frame.getSequence() <= lastReceived) {
      return;
    }
    lastReceived = frame.getSequence();
    if (frame.getReplacesCounts()) {
      theirs.clear();
    }
    frame.getCountsList().forEach(this::count);
    if (unhandledBytes > MAX_WINDOW_BYTES) {
      node.lost.add(frame.getMessagesCount());
      return;
    }
    long sequence = frame.getSequence();
    int bytes = frame.getSerializedSize();
    unhandledBytes += bytes;
    node.deliver(messages(frame), () -> peer.actor().execute(() -> handled(sequence, bytes)));
  }

  /** The limit leaves room for topics whose removal is still queued at the peer. */
  private void count(SubscriberCount count) {
    Topic topic = new Topic(count.getFunction(), count.getKind(), count.getName());
    boolean fits = topic.name().size() <= Topic.MAX_NAME_BYTES
        && theirs.weight() < 2 * Broadcasts.MAX_TOPIC_BYTES;
    if (fits || theirs.get(topic) > 0) {
      theirs.set(topic, count.getSubscribers());
    }
  }

  private static List<Message> messages(Broadcast frame) {
    List<Message> messages = new ArrayList<>(frame.getMessagesCount());
    for (ChannelMessage each : frame.getMessagesList()) {
      if (each.getKind() == TopicKind.TOPIC_KIND_CHANNEL
          || each.getKind() == TopicKind.TOPIC_KIND_SHARD_CHANNEL) {
        messages.add(new Message(
            new Topic(each.getFunction(), each.getKind(), each.getChannel()), each.getPayload()));
      }
    }
    return messages;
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
    node.remove(this);
    node.lost.add(
        queue.close() + unconfirmed.stream().mapToLong(Unconfirmed::messages).sum());
    unconfirmed.clear();
  }
}
