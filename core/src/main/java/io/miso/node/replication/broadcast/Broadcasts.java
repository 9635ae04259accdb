package io.miso.node.replication.broadcast;

import io.miso.node.function.FunctionDirectory;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries pub/sub messages and subscriber counts between this node and its neighbours, and forwards messages (docs/adr/0042-pubsub.md). A message arrives at most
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

  final LongAdder lost = new LongAdder();
  private final List<BroadcastLink> links = new CopyOnWriteArrayList<>();
  final Subscribers subscribers = new Subscribers(links);
  final List<SubscriberCounts> remote = new CopyOnWriteArrayList<>();
  private final Origins origins = new Origins();

  /** Identifies this process in its messages. Never 0. */
  private final long origin = NodeId.random().low() | 1;

  private volatile Predicate<String> hasPrimary = function -> false;
  private long published;
  private volatile @Nullable Listener listener;

  /** Without routes, messages go only from their publisher to the peers that replicate their function. */
  private volatile @Nullable MessageRoutes routes;

  /** Routes messages by a node's membership table and connections from now on. */
  public void routeBy(FunctionDirectory directory) {
    routes = new MessageRoutes(directory);
  }

  /** Sets the test for functions that have an available primary. All subscribers of such a function in this site are connected to the primary. */
  public void setPrimaries(Predicate<String> test) {
    hasPrimary = test;
  }

  /** Replaces the listener. Without one, the messages of peers are ignored. */
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  /**
   * Sends a message to the peers that replicate its function, and towards the other sites.
   *
   * @param followsWrites true if each peer must first get this node's earlier writes to the function's databases
   */
  public synchronized void publish(Message message, boolean followsWrites) {
    MessageRoutes current = routes;
    boolean waits =
        followsWrites || (current != null && current.mayHaveUncountedReaders(message.channel()));
    send(new Envelope(message, origin, ++published, "", 0, waits), null);
  }

  private void send(Envelope message, @Nullable Neighbour from) {
    MessageRoutes current = routes;
    for (BroadcastLink link : links) {
      if (current == null
          ? from == null && link.replicates(message.channel().function())
          : current.leadsTo(link, message, from)) {
        link.offer(message);
      }
    }
  }

  /** Announces the number of a topic's subscribers on this node. */
  public void setSubscribers(Topic topic, int count) {
    subscribers.setLocal(topic, count);
  }

  /** Asks the parent for the messages that nodes behind a relay may need. Call it regularly while there is an uplink. */
  public void checkRelays() {
    MessageRoutes current = routes;
    if (current != null) {
      subscribers.setBehindRelays(current.functionsBehindRelays());
    }
  }

  /** Returns a view of the subscriber counts of each connected peer in this site. */
  public List<SubscriberCounts> peers() {
    return Collections.unmodifiableList(remote);
  }

  /** Returns the number of connected peers in this site that replicate a function and exchange its messages. */
  public long peersOf(String function) {
    return links.stream().filter(link -> link.replicates(function)).count();
  }

  /** Returns how many messages a neighbour may have missed, because they were too large, a queue was full, or the stream broke. */
  public long lostMessages() {
    return lost.sum();
  }

  /** Delivers and forwards the messages that are new. The lock keeps their order if two neighbours send those of one origin. */
  synchronized void received(Neighbour from, List<Envelope> envelopes, Runnable handled) {
    List<Message> messages = new ArrayList<>(envelopes.size());
    for (Envelope each : envelopes) {
      if (each.origin() != origin && origins.isNew(each)) {
        // After a move, a late message of the previous primary would reach its subscribers twice.
        if (!each.fromSite().isEmpty() || !hasPrimary.test(each.channel().function())) {
          messages.add(each.message());
        }
        send(each, from);
      }
    }
    Listener current = listener;
    if (current == null) {
      handled.run();
    } else {
      current.received(messages, handled);
    }
  }
}
