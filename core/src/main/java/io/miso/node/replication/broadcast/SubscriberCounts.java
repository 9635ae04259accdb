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

  void set(Topic topic, int subscribers) {
    Group group = new Group(topic.function(), topic.kind());
    Map<ByteString, Integer> names =
        groups.computeIfAbsent(group, same -> new ConcurrentHashMap<>());
    if (subscribers > 0) {
      weight += names.put(topic.name(), subscribers) == null ? topic.weight() : 0;
    } else {
      weight -= names.remove(topic.name()) == null ? 0 : topic.weight();
    }
    if (names.isEmpty()) {
      groups.remove(group);
    }
  }

  void forEach(Consumer<Topic> action) {
    groups.forEach((group, names) -> names
        .keySet()
        .forEach(name -> action.accept(new Topic(group.function(), group.kind(), name))));
  }

  void clear() {
    groups.clear();
    weight = 0;
  }
}
