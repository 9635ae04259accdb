package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.LogGroup;
import io.miso.crdt.Value;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.rdb.EntryId;
import io.miso.redis.rdb.StreamValue;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Converts between logs and the streams of {@code DUMP} and {@code RESTORE}. */
public final class StreamDumps {

  private StreamDumps() {}

  /**
   * Returns a log as a stream. A group resumes at its first unread late entry, because the format has only one position per group.
   *
   * @param reserve receives the size of each string before it is copied
   * @throws RedisException if Redis cannot hold an entry
   */
  public static StreamValue read(AppendLog log, LongConsumer reserve) {
    List<StreamValue.Entry> entries = new ArrayList<>();
    EntryId previous = EntryId.MIN;
    for (AppendLog.Entry entry : log.entries()) {
      List<Value> fields = fields(entry);
      fields.forEach(field -> reserve.accept(field.weight()));
      StreamValue.Entry dumped = new StreamValue.Entry(
          EntryId.of(entry.id()), fields.stream().map(Values::bytes).toList());
      dumped.obstacle(previous).ifPresent(reason -> {
        throw new RedisException("ERR the stream cannot be serialized: " + reason);
      });
      entries.add(dumped);
      previous = dumped.id();
    }
    Progress progress = new Progress(log);
    return new StreamValue(
        entries,
        new StreamValue.Counters(
            EntryId.of(log.lastId()), log.entriesAdded(), EntryId.of(log.maxDeletedId())),
        log.groups().stream().map(group -> read(group, progress, reserve)).toList());
  }

  private static List<Value> fields(AppendLog.Entry entry) {
    return entry.payload() instanceof ArrayValue array
        ? array.elements()
        : List.of(Value.of(StreamReplies.SOLE_FIELD), entry.payload());
  }

  private static StreamValue.Group read(LogGroup group, Progress progress, LongConsumer reserve) {
    group.consumers().forEach(consumer -> reserve.accept(consumer.name().length()));
    group.pending().forEach(pending -> reserve.accept(0));
    Long entriesRead = group.hasLateEntries() ? null : progress.entriesRead(group);
    return new StreamValue.Group(
        group.name(),
        EntryId.of(StreamCommands.readUpTo(group)),
        entriesRead == null ? StreamValue.UNKNOWN : entriesRead,
        group.consumers().stream().map(StreamDumps::dumped).toList(),
        group.pending().stream().map(StreamDumps::dumped).toList());
  }

  private static StreamValue.Consumer dumped(LogGroup.Consumer consumer) {
    return new StreamValue.Consumer(consumer.name(), consumer.seenMs(), consumer.activeMs());
  }

  private static StreamValue.Pending dumped(LogGroup.Pending entry) {
    return new StreamValue.Pending(
        EntryId.of(entry.id()), entry.consumer(), entry.deliveredMs(), entry.deliveries());
  }

  /** Throws a {@link RedisException} if a stream's groups exceed a limit. */
  public static void requireWithinLimits(StreamValue stream) {
    if (stream.groups().size() > ConsumerGroup.MAX_GROUPS) {
      throw ConsumerGroup.tooManyGroups();
    }
    for (StreamValue.Group group : stream.groups()) {
      ConsumerGroup.requireValidName("group", group.name());
      group.consumers().forEach(each -> ConsumerGroup.requireValidName("consumer", each.name()));
      if (group.consumers().size() > ConsumerGroup.MAX_CONSUMERS) {
        throw ConsumerGroup.tooManyConsumers();
      }
      if (group.pending().size() > ConsumerGroup.MAX_PENDING) {
        throw ConsumerGroup.tooManyPending();
      }
    }
  }

  /** Writes a stream under a key that does not exist. */
  public static void write(Database db, Key key, StreamValue stream) {
    for (StreamValue.Entry entry : stream.entries()) {
      Value fields = Value.array(entry.fields().stream().map(Values::of).toList());
      db.edit(
          key, AppendLog.empty(), (log, writer) -> log.append(writer, entry.id().logId(), fields));
    }
    StreamValue.Counters counters = stream.counters();
    db.edit(
        key,
        AppendLog.empty(),
        (log, writer) -> log.setCounters(
            writer,
            db.stamp(),
            counters.lastId().logId(),
            counters.entriesAdded(),
            counters.maxDeletedId().logId()));
    for (StreamValue.Group dumped : stream.groups()) {
      ConsumerGroup group = new ConsumerGroup(db, key, dumped.name());
      group.create(dumped.lastRead().logId(), dumped.entriesRead());
      dumped.consumers().forEach(consumer -> group.put(restored(consumer)));
      group.putPending(dumped.pending().stream().map(StreamDumps::restored).toList());
    }
  }

  private static LogGroup.Consumer restored(StreamValue.Consumer consumer) {
    return new LogGroup.Consumer(consumer.name(), consumer.seenMs(), consumer.activeMs());
  }

  private static LogGroup.Pending restored(StreamValue.Pending entry) {
    return new LogGroup.Pending(
        entry.id().logId(), entry.consumer(), entry.deliveredMs(), entry.deliveries());
  }
}
