package io.miso.node.replication.broadcast;

import io.miso.grpc.replication.v1.Broadcast;
import io.miso.grpc.replication.v1.ChannelMessage;
import io.miso.grpc.replication.v1.SubscriberCount;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/** The messages and changed subscriber counts that wait for one peer. Bounded, and thread-safe. */
final class BroadcastQueue {
  private final SubscriberCounts counts;
  private final long maxBytes;
  private final Deque<Message> messages = new ArrayDeque<>();
  private final Set<Topic> changed = new LinkedHashSet<>();
  private long messageBytes;
  private long changedBytes;
  private boolean replacesCounts;
  private boolean isClosed;

  BroadcastQueue(SubscriberCounts counts, long maxBytes) {
    this.counts = counts;
    this.maxBytes = maxBytes;
  }

  /** Returns false if the queue is full or closed. */
  synchronized boolean add(Message message) {
    if (isClosed || messageBytes + message.weight() > maxBytes) {
      return false;
    }
    messages.add(message);
    messageBytes += message.weight();
    return true;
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
    changedBytes += changed.add(topic) ? topic.weight() : 0;
  }

  synchronized boolean isEmpty() {
    return messages.isEmpty() && changed.isEmpty() && !replacesCounts;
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
    while (!messages.isEmpty()
        && (frame.getMessagesCount() == 0 || bytes + messages.element().weight() <= frameBytes)) {
      Message message = messages.remove();
      bytes += message.weight();
      messageBytes -= message.weight();
      frame.addMessages(ChannelMessage.newBuilder()
          .setFunction(message.channel().function())
          .setKind(message.channel().kind())
          .setChannel(message.channel().name())
          .setPayload(message.payload()));
    }
    return frame;
  }

  /** Discards the content, and returns the number of messages in it. */
  synchronized int close() {
    int unsent = messages.size();
    isClosed = true;
    messages.clear();
    changed.clear();
    return unsent;
  }
}
