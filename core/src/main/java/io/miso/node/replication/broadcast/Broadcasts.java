package io.miso.node.replication.broadcast;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Carries pub/sub messages and subscriber counts between this node and its connected peers (docs/adr/0042-pubsub.md). A message arrives at most
 * once, and messages from one thread arrive in order. Thread-safe; nothing blocks.
 */
public final class Broadcasts {
  /** The limit for the sum of the {@linkplain Topic#weight weights} of a node's topics with subscribers. The caller must keep to it. */
  public static final long MAX_TOPIC_BYTES = 32 << 20;

  /** Receives the messages of peers. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Takes messages of one peer, on that peer's actor. It must only hand them to another thread.
     *
     * @param handled must run once they are delivered; the peer sends only a limited amount before that
     */
    void received(List<Message> messages, Runnable handled);
  }

  final SubscriberCounts local = new SubscriberCounts();
  final LongAdder lost = new LongAdder();
  private final List<BroadcastLink> links = new CopyOnWriteArrayList<>();
  private final List<SubscriberCounts> remote = new CopyOnWriteArrayList<>();
  private volatile @Nullable Listener listener;

  /** Replaces the listener. Without one, the messages of peers are ignored. */
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  /**
   * Sends a message to the connected peers that replicate its function.
   *
   * @param followsWrites true if each peer must first get this node's earlier writes to the function's databases
   */
  public void publish(Message message, boolean followsWrites) {
    for (BroadcastLink link : links) {
      link.offer(message, followsWrites);
    }
  }

  /** Announces the number of a topic's subscribers on this node. */
  public synchronized void setSubscribers(Topic topic, int subscribers) {
    local.set(topic, subscribers);
    for (BroadcastLink link : links) {
      link.countChanged(topic);
    }
  }

  /** Returns a view of the subscriber counts of each connected peer. */
  public List<SubscriberCounts> peers() {
    return Collections.unmodifiableList(remote);
  }

  /** Returns the number of connected peers that replicate a function and exchange its messages. */
  public long peersOf(String function) {
    return links.stream().filter(link -> link.replicates(function)).count();
  }

  /** Returns how many messages a peer may have missed, because they were too large, a queue was full, or the stream broke. */
  public long lostMessages() {
    return lost.sum();
  }

  synchronized void add(BroadcastLink link) {
    links.add(link);
    remote.add(link.theirs);
    local.forEach(link::countChanged);
  }

  synchronized void remove(BroadcastLink link) {
    links.remove(link);
    remote.remove(link.theirs);
  }

  void deliver(List<Message> messages, Runnable handled) {
    Listener current = listener;
    if (current == null) {
      handled.run();
    } else {
      current.received(messages, handled);
    }
  }
}
