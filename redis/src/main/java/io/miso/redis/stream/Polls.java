package io.miso.redis.stream;

import io.miso.crdt.LogGroup;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.keyspace.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The time of each consumer's last request that returned no entry. It stays in this node's memory, so that an idle consumer causes no write and no
 * replication. Only the event loop may use it.
 */
final class Polls {
  /** The least recently seen consumers beyond this number fall back to their stored times. */
  private static final int MAX_CONSUMERS = 20_000;

  /** By a hash, because names can be long. */
  private final Map<Long, Long> timesMs = new LinkedHashMap<>();

  void record(Call call, Key key, String group, String consumer) {
    long id = id(stream(call, key), group, consumer);
    timesMs.remove(id);
    timesMs.put(id, call.db().nowMs());
    if (timesMs.size() > MAX_CONSUMERS) {
      timesMs.remove(timesMs.keySet().iterator().next());
    }
  }

  /** The polls of one stream. Unlike a call, it stays valid while the reply is written. */
  interface OfStream {
    /** Returns the time of the consumer's last request that this node knows. */
    long lastMs(LogGroup group, LogGroup.Consumer consumer);
  }

  OfStream of(Call call, Key key) {
    long stream = stream(call, key);
    return (group, consumer) -> Math.max(
        consumer.seenMs(),
        timesMs.getOrDefault(id(stream, group.name(), consumer.name()), consumer.seenMs()));
  }

  private static long stream(Call call, Key key) {
    return Value.array(List.of(
            Value.of(call.client().function()), Value.of(call.db().index()), Value.of(key.bytes())))
        .hash();
  }

  private static long id(long stream, String group, String consumer) {
    return Value.array(List.of(Value.of(stream), Value.of(group), Value.of(consumer)))
        .hash();
  }
}
