package io.miso.redis.pubsub;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.TopicKind;
import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;

/** The three families of subscriptions, with the words that their replies start with. */
enum Family {
  CHANNELS(TopicKind.TOPIC_KIND_CHANNEL, ""),
  PATTERNS(TopicKind.TOPIC_KIND_PATTERN, "p"),
  SHARD_CHANNELS(TopicKind.TOPIC_KIND_SHARD_CHANNEL, "s");

  final TopicKind kind;
  private final String prefix;

  Family(TopicKind kind, String prefix) {
    this.kind = kind;
    this.prefix = prefix;
  }

  static Family of(Topic topic) {
    return switch (topic.kind()) {
      case TOPIC_KIND_PATTERN -> PATTERNS;
      case TOPIC_KIND_SHARD_CHANNEL -> SHARD_CHANNELS;
      case TOPIC_KIND_CHANNEL, TOPIC_KIND_WANTED_NAME, TOPIC_KIND_WANTED_PREFIX, UNRECOGNIZED ->
        CHANNELS;
    };
  }

  /** Returns this family's form of a word such as {@code message}. */
  Reply word(String plain) {
    return Reply.text(prefix + plain);
  }

  /** Returns the topic that an argument names, in the client's function. */
  Topic topic(Call call, int index) {
    return new Topic(
        call.client().function(), kind, UnsafeByteOperations.unsafeWrap(call.arg(index)));
  }

  /** Like {@link #topic}, but refuses a name that is too long. */
  Topic validTopic(Call call, int index) {
    if (call.arg(index).length > Topic.MAX_NAME_BYTES) {
      throw new RedisException(
          "ERR the channel or pattern is longer than " + Topic.MAX_NAME_BYTES + " bytes");
    }
    return topic(call, index);
  }
}
