package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A consumer group within a transaction. Each method sees the changes of the earlier ones. Names have one character per byte. */
final class ConsumerGroup {
  static final int MAX_GROUPS = 10_000;
  static final int MAX_CONSUMERS = 100_000;
  static final int MAX_PENDING = 1_000_000;
  static final int MAX_NAME_BYTES = 1024;

  /** The maximum number of entries that one command delivers or claims. */
  static final int MAX_DELIVERED = 100_000;

  /** The engine accepts an edit of this size under any limit for values. */
  private static final int EDIT_BYTES = 16_000;

  /** An upper bound for the size of a pending entry without its names. */
  private static final int PENDING_BYTES = 100;

  /** A request that makes no entry pending does not rewrite a consumer that was seen this recently. */
  private static final long SEEN_RESOLUTION_MS = 100;

  private final Database db;
  private final Key key;
  private final String name;

  ConsumerGroup(Database db, Key key, String name) {
    this.db = db;
    this.key = key;
    this.name = name;
  }

  /** Returns the group of a command whose first arguments are a key and a group, or throws the error for a missing one. */
  static ConsumerGroup ofCommand(Call call) {
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(1), call.text(2));
    if (!group.exists()) {
      throw new RedisException(missing(call.text(1), call.text(2)));
    }
    return group;
  }

  /** Like {@link #ofCommand}, for a subcommand whose stream exists. */
  static ConsumerGroup ofSubcommand(Call call) {
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(2), call.text(3));
    if (!group.exists()) {
      throw new RedisException("NOGROUP No such consumer group '" + call.text(3)
          + "' for key name '" + call.text(2) + "'");
    }
    return group;
  }

  static String missing(String key, String group) {
    return "NOGROUP No such key '" + key + "' or consumer group '" + group + "'";
  }

  static void requireValidName(String kind, String name) {
    if (name.length() > MAX_NAME_BYTES) {
      throw new RedisException(
          "ERR the " + kind + " name is too long: the limit is " + MAX_NAME_BYTES + " bytes");
    }
  }

  AppendLog log() {
    return db.get(key, AppendLog.empty());
  }

  boolean exists() {
    return log().group(name) != null;
  }

  /** Returns the current state. The group must exist. */
  LogGroup state() {
    return in(log());
  }

  private LogGroup in(AppendLog log) {
    return Objects.requireNonNull(log.group(name));
  }

  /** See {@link AppendLog#createGroup}. */
  void create(@Nullable LogId after, long entriesRead) {
    db.edit(
        key, AppendLog.empty(), (log, writer) -> log.createGroup(writer, name, after, entriesRead));
  }

  void edit(BiFunction<LogGroup, ReplicaId, Mutation<AppendLog>> mutator) {
    db.edit(key, AppendLog.empty(), (log, writer) -> mutator.apply(in(log), writer));
  }

  /** Throws an error if a consumer does not exist and cannot be created. */
  void admit(String consumer) {
    requireValidName("consumer", consumer);
    LogGroup group = state();
    if (group.consumer(consumer) == null && group.consumers().size() >= MAX_CONSUMERS) {
      throw tooManyConsumers();
    }
  }

  /** Returns the number of entries that can still become pending. */
  int pendingCapacity() {
    return Math.max(0, MAX_PENDING - state().pending().size());
  }

  static RedisException tooManyGroups() {
    return new RedisException("ERR too many consumer groups: the limit is " + MAX_GROUPS
        + " per stream; remove some with XGROUP DESTROY");
  }

  static RedisException tooManyConsumers() {
    return new RedisException("ERR too many consumers: the limit is " + MAX_CONSUMERS
        + " per group; remove some with XGROUP DELCONSUMER");
  }

  static RedisException tooManyPending() {
    return new RedisException("ERR too many pending entries: the limit is " + MAX_PENDING
        + " per group; acknowledge some with XACK");
  }

  /**
   * Records a consumer's request, and creates the consumer if necessary.
   *
   * @param isActive true if entries have become pending for the consumer
   */
  void touch(Call call, String consumer, boolean isActive) {
    long nowMs = db.nowMs();
    LogGroup.Consumer before = state().consumer(consumer);
    if (before != null && !isActive && Math.abs(nowMs - before.seenMs()) < SEEN_RESOLUTION_MS) {
      return;
    }
    long earlierMs = before == null ? LogGroup.UNKNOWN : before.activeMs();
    put(new LogGroup.Consumer(consumer, nowMs, isActive ? nowMs : earlierMs));
    if (before == null) {
      call.notify(EventClass.STREAM, "xgroup-createconsumer", key);
    }
  }

  /** Records a request that returned no entry. A consumer with pending entries is still written, so that no client of another node removes it as dead. */
  void poll(Call call, String consumer, Polls polls) {
    LogGroup group = state();
    if (group.consumer(consumer) == null
        || !group.pendingOf(consumer, LogId.MIN, LogId.MAX).isEmpty()) {
      touch(call, consumer, false);
    } else {
      polls.record(call, key, name, consumer);
    }
  }

  void put(LogGroup.Consumer consumer) {
    edit((group, writer) -> group.putConsumer(writer, db.stamp(), consumer));
  }

  /** Adds or replaces pending entries with different ids, in as few edits as the size limit allows. */
  void putPending(Collection<LogGroup.Pending> entries) {
    List<LogGroup.Pending> batch = new ArrayList<>();
    int bytes = 0;
    for (LogGroup.Pending each : entries) {
      int size = PENDING_BYTES + name.length() + each.consumer().length();
      if (bytes + size > EDIT_BYTES) {
        flush(batch);
        bytes = 0;
      }
      batch.add(each);
      bytes += size;
    }
    flush(batch);
  }

  private void flush(List<LogGroup.Pending> batch) {
    if (!batch.isEmpty()) {
      edit((group, writer) -> group.putPending(writer, db.stamp(), batch));
      batch.clear();
    }
  }

  void acknowledge(Set<LogId> ids) {
    if (!ids.isEmpty()) {
      edit((group, writer) -> group.acknowledge(writer, ids));
    }
  }
}
