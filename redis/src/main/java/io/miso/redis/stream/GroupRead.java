package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One call of {@code XREADGROUP}. */
final class GroupRead {
  /** Stands for {@code >}, as in Redis. */
  private static final LogId UNREAD = LogId.MAX;

  /** A stream to read, and the id after which to read its pending entries, or {@link #UNREAD}. */
  private record Source(Reply key, ConsumerGroup group, LogId after) {}

  private final Call call;
  private final Polls polls;
  private final ReadOptions options;
  private final String consumer;
  private final DecodedSize held = new DecodedSize();

  /** The maximum number of entries from each stream. */
  private final int count;

  private GroupRead(Call call, Polls polls) {
    this.polls = polls;
    this.call = call;
    this.options = ReadOptions.parse(call, true);
    this.consumer = options.consumer();
    int share = Math.max(1, ConsumerGroup.MAX_DELIVERED / options.streams());
    this.count = options.count() == 0 ? share : (int) Math.min(share, options.count());
  }

  static Reply run(Call call, Polls polls) {
    return new GroupRead(call, polls).read();
  }

  private Reply read() {
    List<Source> sources =
        IntStream.range(0, options.streams()).mapToObj(this::source).toList();
    List<Reply> results = new ArrayList<>();
    for (Source source : sources) {
      Reply entries = source.after().equals(UNREAD)
          ? deliver(source.group())
          : redeliver(source.group(), source.after());
      if (entries != null) {
        results.add(source.key());
        results.add(entries);
      }
    }
    return options.reply(call, results, call.args());
  }

  private Source source(int stream) {
    int keyAt = options.keyAt(stream);
    String name = Objects.requireNonNull(options.group());
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(keyAt), name);
    if (!group.exists()) {
      throw new RedisException(
          ConsumerGroup.missing(call.text(keyAt), name) + " in XREADGROUP with GROUP option");
    }
    LogId after = position(call.text(options.idAt(stream)));
    group.admit(consumer);
    if (after.equals(UNREAD) && options.needsAck() && group.pendingCapacity() == 0) {
      throw ConsumerGroup.tooManyPending();
    }
    return new Source(Reply.bulk(call.arg(keyAt)), group, after);
  }

  private static LogId position(String text) {
    if (text.equals("$") || text.equals("+")) {
      throw new RedisException("ERR The " + text
          + " ID is meaningless in the context of XREADGROUP: you want to read the history of this"
          + " consumer by specifying a proper ID, or use the > ID to get new messages. The " + text
          + " ID would just return an empty result set.");
    }
    return text.equals(">") ? UNREAD : StreamIds.exact(text);
  }

  /** Delivers unread entries. Returns null if there are none. */
  private @Nullable Reply deliver(ConsumerGroup group) {
    LogGroup before = group.state();
    List<AppendLog.Entry> entries = new ArrayList<>();
    for (AppendLog.Entry entry :
        before.unread(options.needsAck() ? Math.min(count, group.pendingCapacity()) : count)) {
      held.reserve(entry.payload().weight());
      entries.add(entry);
    }
    if (entries.isEmpty()) {
      // A client that stays blocked has made no new request.
      if (!call.isUnblocking()) {
        group.poll(call, consumer, polls);
      }
      return null;
    }
    group.touch(call, consumer, options.needsAck());
    if (options.needsAck()) {
      group.putPending(entries.stream()
          .map(AppendLog.Entry::id)
          .distinct()
          .map(id -> new LogGroup.Pending(id, consumer, call.db().nowMs(), 1))
          .toList());
    }
    long entriesRead = new Progress(group.log()).afterReading(before, entries);
    group.edit((state, writer) -> state.markRead(writer, entries.size(), entriesRead));
    return StreamReplies.entries(entries);
  }

  /** Delivers the consumer's pending entries above an id again. A removed entry has only its id. */
  private Reply redeliver(ConsumerGroup group, LogId after) {
    AppendLog log = group.log();
    LogId first = Objects.requireNonNull(after.next());
    List<Supplier<Reply>> replies = new ArrayList<>();
    List<LogGroup.Pending> delivered = new ArrayList<>();
    for (LogGroup.Pending each :
        StreamReplies.first(count, group.state().pendingOf(consumer, first, LogId.MAX))) {
      List<AppendLog.Entry> entries = log.entries(each.id(), each.id());
      for (AppendLog.Entry entry : entries) {
        held.reserve(entry.payload().weight());
        replies.add(() -> StreamReplies.entry(entry));
      }
      if (entries.isEmpty()) {
        replies.add(() -> Reply.array(StreamReplies.id(each.id()), Reply.NULL_ARRAY));
      } else {
        delivered.add(
            new LogGroup.Pending(each.id(), consumer, call.db().nowMs(), each.deliveries() + 1));
      }
    }
    if (delivered.isEmpty()) {
      group.poll(call, consumer, polls);
    } else {
      group.touch(call, consumer, false);
    }
    group.putPending(delivered);
    return StreamReplies.each(replies, Supplier::get);
  }
}
