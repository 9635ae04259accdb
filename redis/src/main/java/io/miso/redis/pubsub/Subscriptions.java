package io.miso.redis.pubsub;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.command.Client;
import io.miso.redis.context.MovableState;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The subscriptions of this node's clients. It announces every change to the peers. */
final class Subscriptions implements MovableState {
  /** The limit for the sum of {@link #matchingCost} over a function's patterns, which every message is matched against. */
  static final long MAX_MATCHING_COST = 1 << 20;

  /** Text between two stars has to be searched for, so it costs more than a prefix or suffix. */
  private static final int SEARCH_FACTOR = 16;

  private static final int COST_PER_PATTERN = 8;

  /** The estimated heap usage of a subscription's entries in the tables here and in those for the peers. */
  private static final int SUBSCRIPTION_OVERHEAD = 480;

  /** The subscriptions of one function. */
  private static final class OfFunction {
    private final Map<Family, Map<ByteString, Set<Client>>> clients = new EnumMap<>(Family.class);
    private final Map<ByteString, Glob> globs = new LinkedHashMap<>();
    private long matchingCost;

    private Map<ByteString, Set<Client>> of(Family family) {
      return clients.computeIfAbsent(family, same -> new LinkedHashMap<>());
    }
  }

  private final ServerContext context;
  private final Map<String, OfFunction> functions = new HashMap<>();
  private final Map<Client, Map<Family, Set<Topic>>> clients = new HashMap<>();
  private long weight;

  Subscriptions(ServerContext context) {
    this.context = context;
  }

  boolean has(String function) {
    return functions.containsKey(function);
  }

  /** Returns the sum of the topics' weights over all subscriptions. */
  long weight() {
    return weight;
  }

  long matchingCost(String function) {
    OfFunction all = functions.get(function);
    return all == null ? 0 : all.matchingCost;
  }

  static long matchingCost(ByteString pattern) {
    long stars =
        IntStream.range(0, pattern.size()).filter(i -> pattern.byteAt(i) == '*').count();
    return COST_PER_PATTERN + (long) pattern.size() * (stars > 1 ? SEARCH_FACTOR : 1);
  }

  /** Returns the estimated heap usage of a subscription. Throws if a pattern exceeds a limit. */
  static long heapBytes(Topic topic) {
    long compiled = Family.of(topic) == Family.PATTERNS
        ? Glob.of(topic.name().toByteArray()).heapBytes()
        : 0;
    return SUBSCRIPTION_OVERHEAD + compiled + topic.name().size();
  }

  /** Returns a client's topics, oldest first. The caller must not modify them. */
  Set<Topic> of(Client client, Family family) {
    return clients.getOrDefault(client, Map.of()).getOrDefault(family, Set.of());
  }

  Set<Client> subscribers(Topic topic) {
    OfFunction all = functions.get(topic.function());
    return all == null ? Set.of() : all.of(Family.of(topic)).getOrDefault(topic.name(), Set.of());
  }

  /** Returns the names that have subscribers. */
  Set<ByteString> names(String function, Family family) {
    OfFunction all = functions.get(function);
    return all == null ? Set.of() : all.of(family).keySet();
  }

  /** Visits the patterns that match a channel, each with its subscribers. */
  void forEachMatch(Topic channel, BiConsumer<ByteString, Set<Client>> visitor) {
    OfFunction all = functions.get(channel.function());
    if (all == null || all.globs.isEmpty() || Family.of(channel) != Family.CHANNELS) {
      return;
    }
    byte[] name = channel.name().toByteArray();
    all.globs.forEach((pattern, glob) -> {
      if (glob.matches(name)) {
        visitor.accept(pattern, all.of(Family.PATTERNS).getOrDefault(pattern, Set.of()));
      }
    });
  }

  /** Adds a subscription that the client does not have. */
  void add(Client client, Topic topic) {
    Family family = Family.of(topic);
    if (!clients.containsKey(client)) {
      client.onReset(() -> removeAll(client));
    }
    clients
        .computeIfAbsent(client, same -> new EnumMap<>(Family.class))
        .computeIfAbsent(family, same -> new LinkedHashSet<>())
        .add(topic);
    OfFunction all = functions.computeIfAbsent(topic.function(), same -> new OfFunction());
    Set<Client> subscribers =
        all.of(family).computeIfAbsent(topic.name(), same -> new LinkedHashSet<>());
    if (family == Family.PATTERNS && subscribers.isEmpty()) {
      all.globs.put(topic.name(), Glob.of(topic.name().toByteArray()));
      all.matchingCost += matchingCost(topic.name());
    }
    subscribers.add(client);
    weight += topic.weight();
    client.retain(heapBytes(topic));
    changed(client, topic, subscribers.size());
  }

  /** Removes a subscription, if the client has it. */
  void remove(Client client, Topic topic) {
    Family family = Family.of(topic);
    OfFunction all = functions.get(topic.function());
    Set<Client> subscribers = subscribers(topic);
    if (all == null || !subscribers.contains(client)) {
      return;
    }
    subscribers.remove(client);
    of(client, family).remove(topic);
    if (of(client, family).isEmpty()) {
      // A hash table never shrinks.
      Objects.requireNonNull(clients.get(client)).remove(family);
    }
    weight -= topic.weight();
    client.retain(-heapBytes(topic));
    if (subscribers.isEmpty()) {
      all.of(family).remove(topic.name());
      if (family == Family.PATTERNS) {
        all.globs.remove(topic.name());
        all.matchingCost -= matchingCost(topic.name());
      }
      if (all.clients.values().stream().allMatch(Map::isEmpty)) {
        functions.remove(topic.function());
      }
    }
    changed(client, topic, subscribers.size());
  }

  @Override
  public void export(Client client, ClientState.Builder state) {
    of(client, Family.CHANNELS).forEach(topic -> state.addChannels(topic.name()));
    of(client, Family.PATTERNS).forEach(topic -> state.addPatterns(topic.name()));
    of(client, Family.SHARD_CHANNELS).forEach(topic -> state.addShardChannels(topic.name()));
  }

  @Override
  public void restore(Client client, ClientState state) {
    addAll(client, Family.CHANNELS, state.getChannelsList());
    addAll(client, Family.PATTERNS, state.getPatternsList());
    addAll(client, Family.SHARD_CHANNELS, state.getShardChannelsList());
  }

  private void addAll(Client client, Family family, List<ByteString> names) {
    for (ByteString name : new LinkedHashSet<>(names)) {
      Topic topic = new Topic(client.function(), family.kind, name);
      if (weight + topic.weight() > Broadcasts.MAX_TOPIC_BYTES) {
        throw new RedisException("ERR too many subscriptions on this node");
      }
      add(client, topic);
    }
  }

  private void removeAll(Client client) {
    for (Family family : Family.values()) {
      List.copyOf(of(client, family)).forEach(topic -> remove(client, topic));
    }
    clients.remove(client);
  }

  private void changed(Client client, Topic topic, int subscribers) {
    client.setSubscriptions(
        of(client, Family.CHANNELS).size(),
        of(client, Family.PATTERNS).size(),
        of(client, Family.SHARD_CHANNELS).size());
    context.node().broadcasts().setSubscribers(topic, subscribers);
  }

  /** Pushes a message to its subscribers on this node. */
  void deliver(Message message) {
    Topic topic = message.channel();
    if (!has(topic.function())) {
      return;
    }
    Reply channel = Reply.bulk(topic.name().toByteArray());
    Reply payload = Reply.bulk(message.payload().toByteArray());
    push(subscribers(topic), List.of(Family.of(topic).word("message"), channel, payload));
    forEachMatch(
        topic,
        (pattern, subscribers) -> push(
            subscribers,
            List.of(
                Family.PATTERNS.word("message"),
                Reply.bulk(pattern.toByteArray()),
                channel,
                payload)));
  }

  private static void push(Set<Client> subscribers, List<Reply> elements) {
    Reply push = new Reply.Push(elements);
    subscribers.forEach(client -> client.push(push));
  }
}
