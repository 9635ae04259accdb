package io.miso.node.replication.broadcast;

import io.miso.grpc.replication.v1.Broadcast;
import io.miso.grpc.replication.v1.SubscriberCount;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/** The messages and changed subscriber counts that wait for one peer. Bounded, and thread-safe. */
final class BroadcastQueue {
  private final SubscriberCounts counts;
  private final Predicate<Topic> isAnnounced;
  private final long maxBytes;
  private final Deque<Envelope> messages = new ArrayDeque<>();
  private final Set<Topic> changed = new LinkedHashSet<>();

  /** The functions whose writes the next barrier must cover. */
  private final Set<String> unflushed = new HashSet<>();

  /** The number of messages at the end of the queue that wait for a barrier. */
  private int held;

  /** The number of held messages that the current barrier releases; 0 if there is none. */
  private int awaited;

  private long messageBytes;
  private long changedBytes;
  private boolean replacesCounts;
  private boolean isClosed;

  BroadcastQueue(SubscriberCounts counts, Predicate<Topic> isAnnounced, long maxBytes) {
    this.isAnnounced = isAnnounced;
    this.counts = counts;
    this.maxBytes = maxBytes;
  }

  /** Returns false if the queue is full or closed. */
  synchronized boolean add(Envelope envelope) {
    Message message = envelope.message();
    boolean followsWrites = envelope.followsWrites();
    if (isClosed || messageBytes + message.weight() > maxBytes) {
      return false;
    }
    messages.add(envelope);
    messageBytes += message.weight();
    if (followsWrites) {
      unflushed.add(message.channel().function());
    }
    if (followsWrites || held > 0) {
      held++;
    }
    return true;
  }

  /** Begins a barrier for all held messages, and returns its functions. Returns none if no barrier is needed or one is in progress. */
  synchronized Set<String> beginBarrier() {
    if (awaited > 0 || unflushed.isEmpty()) {
      return Set.of();
    }
    Set<String> functions = Set.copyOf(unflushed);
    unflushed.clear();
    awaited = held;
    return functions;
  }

  /** Releases the messages of the current barrier, and the later ones unless they need another. */
  synchronized void endBarrier() {
    held = unflushed.isEmpty() ? 0 : held - awaited;
    awaited = 0;
  }

  /** Notes that a count has changed. If most noted topics have no subscribers any more, all counts are sent again instead. */
  synchronized void changed(Topic topic) {
    note(topic);
    if (changedBytes > maxBytes + 2 * counts.weight()) {
      changed.clear();
      changedBytes = 0;
      replacesCounts = true;
      counts.forEach(this::note);
    }
  }

  private void note(Topic topic) {
    changedBytes += isAnnounced.test(topic) && changed.add(topic) ? topic.weight() : 0;
  }

  synchronized boolean hasFrame() {
    return messages.size() > held || !changed.isEmpty() || replacesCounts;
  }

  /** Removes the content of one frame. Counts take at most half of its size; only a single message can exceed it. */
  synchronized Broadcast.Builder take(long frameBytes) {
    Broadcast.Builder frame = Broadcast.newBuilder().setReplacesCounts(replacesCounts);
    replacesCounts = false;
    long bytes = 0;
    for (Iterator<Topic> all = changed.iterator(); all.hasNext() && bytes < frameBytes / 2; ) {
      Topic topic = all.next();
      all.remove();
      bytes += topic.weight();
      frame.addCounts(SubscriberCount.newBuilder()
          .setFunction(topic.function())
          .setKind(topic.kind())
          .setName(topic.name())
          .setSubscribers(counts.get(topic)));
    }
    changedBytes -= bytes;
    while (messages.size() > held
        && (frame.getMessagesCount() == 0
            || bytes + messages.element().message().weight() <= frameBytes)) {
      Envelope next = messages.remove();
      bytes += next.message().weight();
      messageBytes -= next.message().weight();
      frame.addMessages(next.encode());
    }
    return frame;
  }

  /** Discards the content, and returns the number of messages in it. */
  synchronized int close() {
    int unsent = messages.size();
    isClosed = true;
    messages.clear();
    unflushed.clear();
    held = 0;
    changed.clear();
    return unsent;
  }
}
