package io.miso.redis.pubsub;

import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A client's subscriptions as one transaction sees them. The changes take effect after the commit. */
final class SubscriptionChanges {
  private final Subscriptions committed;
  private final Client client;

  /** The topics that the transaction has changed, with true for those that the client now subscribes to. */
  private final Map<Topic, Boolean> changes = new LinkedHashMap<>();

  private final Map<Family, Integer> added = new EnumMap<>(Family.class);
  private long addedWeight;
  private long addedMatchingCost;

  private SubscriptionChanges(Subscriptions committed, Client client) {
    this.committed = committed;
    this.client = client;
  }

  private static SubscriptionChanges of(Subscriptions committed, Call call) {
    return call.attachment(
        SubscriptionChanges.class, () -> new SubscriptionChanges(committed, call.client()));
  }

  /** Subscribes to all arguments, or to none if one is refused. */
  static Reply subscribe(Subscriptions committed, Family family, Call call) {
    SubscriptionChanges changes = of(committed, call);
    List<Topic> topics = IntStream.range(1, call.size())
        .mapToObj(index -> family.validTopic(call, index))
        .toList();
    changes.reserve(
        call, topics.stream().distinct().filter(topic -> !changes.has(topic)).toList());
    return changes.apply(call, family, topics, true);
  }

  /** Unsubscribes from the arguments, or from the whole family if there are none. */
  static Reply unsubscribe(Subscriptions committed, Family family, Call call) {
    SubscriptionChanges changes = of(committed, call);
    List<Topic> topics = call.size() == 1
        ? changes.all(family)
        : IntStream.range(1, call.size())
            .mapToObj(index -> family.topic(call, index))
            .toList();
    return topics.isEmpty()
        ? changes.confirmation(family, false, Reply.NULL)
        : changes.apply(call, family, topics, false);
  }

  private boolean has(Topic topic) {
    return changes.getOrDefault(topic, committed.of(client, Family.of(topic)).contains(topic));
  }

  private List<Topic> all(Family family) {
    return Stream.concat(committed.of(client, family).stream(), changes.keySet().stream())
        .filter(topic -> Family.of(topic) == family && has(topic))
        .distinct()
        .toList();
  }

  private void reserve(Call call, List<Topic> topics) {
    long bytes = 0;
    long weight = addedWeight;
    long cost = addedMatchingCost;
    for (Topic topic : topics) {
      weight += topic.weight();
      if (committed.weight() + weight > Broadcasts.MAX_TOPIC_BYTES) {
        throw new RedisException("ERR too many subscriptions: those of this node may take "
            + (Broadcasts.MAX_TOPIC_BYTES >> 20) + " MiB");
      }
      if (Family.of(topic) == Family.PATTERNS && committed.subscribers(topic).isEmpty()) {
        cost += Subscriptions.matchingCost(topic.name());
        if (committed.matchingCost(topic.function()) + cost > Subscriptions.MAX_MATCHING_COST) {
          throw new RedisException(
              "ERR too many patterns: matching each message against them would take too long");
        }
      }
      bytes += Subscriptions.heapBytes(topic);
    }
    call.reserve(bytes);
    addedWeight = weight;
    addedMatchingCost = cost;
  }

  private Reply apply(Call call, Family family, List<Topic> topics, boolean subscribes) {
    List<Reply> confirmations = new ArrayList<>(topics.size());
    for (Topic topic : topics) {
      if (has(topic) != subscribes) {
        changes.put(topic, subscribes);
        added.merge(family, subscribes ? 1 : -1, Integer::sum);
        call.afterCommit(
            subscribes
                ? () -> committed.add(client, topic)
                : () -> committed.remove(client, topic));
      }
      confirmations.add(confirmation(family, subscribes, Reply.bulk(topic.name().toByteArray())));
    }
    return confirmations.size() == 1 ? confirmations.get(0) : new Reply.Several(confirmations);
  }

  /** As in Redis, channels and patterns are counted together, and shard channels separately. */
  private Reply confirmation(Family family, boolean subscribes, Reply name) {
    int count = family == Family.SHARD_CHANNELS
        ? count(family)
        : count(Family.CHANNELS) + count(Family.PATTERNS);
    return new Reply.Push(
        List.of(family.word(subscribes ? "subscribe" : "unsubscribe"), name, Reply.of(count)));
  }

  private int count(Family family) {
    return committed.of(client, family).size() + added.getOrDefault(family, 0);
  }
}
