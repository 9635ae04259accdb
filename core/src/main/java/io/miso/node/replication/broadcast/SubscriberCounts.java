package io.miso.node.replication.broadcast;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.TopicKind;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The number of subscribers of each topic on one node. One thread at a time may change it, and any thread may read it. */
public final class SubscriberCounts {
  private record Group(String function, TopicKind kind) {}

  private final Map<Group, Map<ByteString, Integer>> groups = new ConcurrentHashMap<>();
  private long weight;

  SubscriberCounts() {}

  /** Returns the number of a topic's subscribers. */
  public int get(Topic topic) {
    return of(topic.function(), topic.kind()).getOrDefault(topic.name(), 0);
  }

  /** Returns a view of the names that have subscribers, each with their number. */
  public Map<ByteString, Integer> of(String function, TopicKind kind) {
    Map<ByteString, Integer> names =
        groups.isEmpty() ? null : groups.get(new Group(function, kind));
    return names == null ? Map.of() : Collections.unmodifiableMap(names);
  }

  /** Returns the sum of the topics' weights. */
  long weight() {
    return weight;
  }

  /** Returns 1 if the topic has its first subscribers now, -1 if it has lost its last, and otherwise 0. */
  int set(Topic topic, int subscribers) {
    Group group = new Group(topic.function(), topic.kind());
    Map<ByteString, Integer> names =
        groups.computeIfAbsent(group, same -> new ConcurrentHashMap<>());
    int change;
    if (subscribers > 0) {
      change = names.put(topic.name(), subscribers) == null ? 1 : 0;
    } else {
      change = names.remove(topic.name()) == null ? 0 : -1;
    }
    weight += change * topic.weight();
    if (names.isEmpty()) {
      groups.remove(group);
    }
    return change;
  }

  /** Like {@link #set}, relative to the current number. */
  int add(Topic topic, int subscribers) {
    return set(topic, get(topic) + subscribers);
  }

  void forEach(Consumer<Topic> action) {
    groups.forEach((group, names) -> names
        .keySet()
        .forEach(name -> action.accept(new Topic(group.function(), group.kind(), name))));
  }
}
