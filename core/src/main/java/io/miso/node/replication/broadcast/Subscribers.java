package io.miso.node.replication.broadcast;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells each neighbour about the subscribers that concern it. Peers get the counts of this node's clients, and the {@link Interests} of its child sites. The
 * parent gets the interests of the whole site and of the sites below. Thread-safe.
 */
final class Subscribers {
  /** The most that the interests of one child site may weigh. For further ones, it gets all messages of their function that it may read. */
  static final long MAX_BYTES_PER_CHILD = 1 << 20;

  /** The same for all child sites together. */
  private static final long MAX_BYTES_OF_CHILDREN = 16 << 20;

  private final List<BroadcastLink> links;

  /** The counts that are sent to peers. An interest counts the uplinks that have it. */
  private final SubscriberCounts local = new SubscriberCounts();

  /** The interests that are sent to the parent, with reference counts. Null without an uplink to the parent. */
  private @Nullable SubscriberCounts subtree;

  private Set<String> behindRelays = Set.of();
  private long childrenBytes;

  /** @param links the open links; only this class changes the list */
  Subscribers(List<BroadcastLink> links) {
    this.links = links;
  }

  /** Adds a link, and queues all that its neighbour must know. */
  synchronized BroadcastLink open(
      Neighbour neighbour, Function<SubscriberCounts, BroadcastLink> create) {
    SubscriberCounts told = neighbour.isParent() ? subtree() : local;
    BroadcastLink link = create.apply(told);
    links.add(link);
    if (!neighbour.isChild()) {
      told.forEach(link::countChanged);
    }
    return link;
  }

  private SubscriberCounts subtree() {
    if (subtree == null) {
      SubscriberCounts all = new SubscriberCounts();
      Consumer<Topic> add = topic -> all.add(Interests.of(topic), 1);
      local.forEach(add);
      links.stream()
          .filter(link -> link.neighbour().uplink() == null)
          .forEach(link -> link.theirs.forEach(add));
      behindRelays.stream().map(Interests::inAll).forEach(add);
      subtree = all;
    }
    return subtree;
  }

  synchronized void close(BroadcastLink link) {
    links.remove(link);
    forget(link);
    if (links.stream().noneMatch(other -> other.neighbour().isParent())) {
      subtree = null;
    }
  }

  /** Sets the number of a topic's subscribers on this node. */
  synchronized void setLocal(Topic topic, int subscribers) {
    changeSubtree(topic, local.set(topic, subscribers));
    for (BroadcastLink link : links) {
      if (link.neighbour().uplink() == null) {
        link.countChanged(topic);
      }
    }
  }

  /** Takes a count from a neighbour. The limits leave room for topics whose removal is still queued there. */
  synchronized void heard(BroadcastLink link, Topic topic, int subscribers) {
    if (!link.neighbour().mayTellOf(topic) || topic.name().size() > Topic.MAX_NAME_BYTES) {
      return;
    }
    boolean fits = link.neighbour().isChild()
        ? link.theirs.weight() + topic.weight() <= MAX_BYTES_PER_CHILD
            && childrenBytes + topic.weight() <= MAX_BYTES_OF_CHILDREN
        : link.theirs.weight() < 2 * Broadcasts.MAX_TOPIC_BYTES;
    if (fits || subscribers <= 0 || link.theirs.get(topic) > 0) {
      changed(link, topic, link.theirs.set(topic, subscribers));
    } else if (link.neighbour().isChild()
        && link.overflow.weight() + topic.weight() < MAX_BYTES_PER_CHILD / 16) {
      Topic all = Interests.inAll(topic.function());
      changed(link, all, link.overflow.set(all, 1));
    }
  }

  /** Forgets all counts of a neighbour. */
  synchronized void forget(BroadcastLink link) {
    for (SubscriberCounts table : List.of(link.theirs, link.overflow)) {
      table.forEach(topic -> changed(link, topic, table.set(topic, 0)));
    }
  }

  private void changed(BroadcastLink link, Topic topic, int change) {
    if (!link.neighbour().isChild()) {
      changeSubtree(topic, change);
    } else if (change != 0) {
      childrenBytes += change * topic.weight();
      setLocal(topic, local.get(topic) + change);
    }
  }

  /** Sets the functions of which the site wants all messages, because some of its subscribers are unknown. */
  synchronized void setBehindRelays(Set<String> functions) {
    functions.forEach(function -> changeSubtree(Interests.inAll(function), 1));
    behindRelays.forEach(function -> changeSubtree(Interests.inAll(function), -1));
    behindRelays = functions;
  }

  private void changeSubtree(Topic topic, int change) {
    if (subtree == null || change == 0) {
      return;
    }
    Topic interest = Interests.of(topic);
    if (subtree.add(interest, change) != 0) {
      links.stream()
          .filter(link -> link.neighbour().isParent())
          .forEach(link -> link.countChanged(interest));
    }
  }
}
