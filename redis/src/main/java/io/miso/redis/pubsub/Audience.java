package io.miso.redis.pubsub;

import com.google.protobuf.ByteString;
import io.miso.node.replication.broadcast.SubscriberCounts;
import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.keyspace.Glob;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Counts and lists the subscriptions of this node and its connected peers together. */
record Audience(Subscriptions local, List<SubscriberCounts> peers) {
  int subscribers(Topic topic) {
    int count = local.subscribers(topic).size();
    for (SubscriberCounts peer : peers) {
      count += peer.get(topic);
    }
    return count;
  }

  /** Returns how often a message on a channel is delivered on this node, including through patterns. */
  long localReceivers(Topic channel) {
    long[] count = {local.subscribers(channel).size()};
    local.forEachMatch(channel, (pattern, clients) -> count[0] += clients.size());
    return count[0];
  }

  /** Like {@link #localReceivers}, for the peers. */
  long remoteReceivers(Topic channel) {
    long[] count = {0};
    for (SubscriberCounts peer : peers) {
      count[0] += peer.get(channel);
      if (Family.of(channel) == Family.CHANNELS) {
        byte[] name = channel.name().toByteArray();
        peer.of(channel.function(), Family.PATTERNS.kind)
            .forEach((pattern, clients) ->
                count[0] += Glob.of(pattern.toByteArray()).matches(name) ? clients : 0);
      }
    }
    return count[0];
  }

  /** Returns the names that have subscribers on any node. */
  Set<ByteString> names(String function, Family family) {
    Set<ByteString> names = new LinkedHashSet<>(local.names(function, family));
    peers.forEach(peer -> names.addAll(peer.of(function, family.kind).keySet()));
    return names;
  }
}
