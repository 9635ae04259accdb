package io.miso.node.replication.broadcast;

import static io.miso.grpc.replication.v1.TopicKind.TOPIC_KIND_PATTERN;
import static io.miso.grpc.replication.v1.TopicKind.TOPIC_KIND_WANTED_NAME;
import static io.miso.grpc.replication.v1.TopicKind.TOPIC_KIND_WANTED_PREFIX;

import com.google.protobuf.ByteString;
import io.miso.node.site.Grant;
import java.util.Map;

/** The topics by which a site tells its parent which messages it wants: names, and prefixes in place of patterns. They are cheap to match, and may match too much. */
final class Interests {
  private static final int MAX_PREFIX_BYTES = 64;
  private static final String SPECIAL_IN_PATTERNS = "*?[\\";

  private Interests() {}

  static boolean isInterest(Topic topic) {
    return topic.kind() == TOPIC_KIND_WANTED_NAME || topic.kind() == TOPIC_KIND_WANTED_PREFIX;
  }

  /** Returns the interest that covers a subscription or another interest. */
  static Topic of(Topic topic) {
    if (isInterest(topic)) {
      return topic;
    }
    return topic.kind() == TOPIC_KIND_PATTERN
        ? new Topic(topic.function(), TOPIC_KIND_WANTED_PREFIX, literalPrefix(topic.name()))
        : new Topic(topic.function(), TOPIC_KIND_WANTED_NAME, topic.name());
  }

  /** Returns the interest in all messages of a function. */
  static Topic inAll(String function) {
    return new Topic(function, TOPIC_KIND_WANTED_PREFIX, ByteString.EMPTY);
  }

  /** It is ASCII, so that it never ends within a character. */
  private static ByteString literalPrefix(ByteString pattern) {
    int length = 0;
    while (length < Math.min(MAX_PREFIX_BYTES, pattern.size())
        && pattern.byteAt(length) >= 0
        && SPECIAL_IN_PATTERNS.indexOf(pattern.byteAt(length)) < 0) {
      length++;
    }
    return pattern.substring(0, length);
  }

  /** Returns true for an interest that matches some channel that a site may receive. */
  static boolean isWithin(Topic topic, Grant grant) {
    if (!isInterest(topic) || !grant.covers(topic.function())) {
      return false;
    }
    String name = topic.name().toStringUtf8();
    return grant.readable().matches(name)
        || (topic.kind() == TOPIC_KIND_WANTED_PREFIX
            && grant.readable().objects().stream().anyMatch(prefix -> prefix.startsWith(name)));
  }

  /** Returns true if one of a table's interests matches a channel. */
  static boolean match(SubscriberCounts table, Topic channel) {
    ByteString name = channel.name();
    if (table.of(channel.function(), TOPIC_KIND_WANTED_NAME).containsKey(name)) {
      return true;
    }
    Map<ByteString, Integer> prefixes = table.of(channel.function(), TOPIC_KIND_WANTED_PREFIX);
    int longest = Math.min(MAX_PREFIX_BYTES, name.size());
    for (int length = 0; length <= longest && !prefixes.isEmpty(); length++) {
      if (prefixes.containsKey(name.substring(0, length))) {
        return true;
      }
    }
    return false;
  }
}
