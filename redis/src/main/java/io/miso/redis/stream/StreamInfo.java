package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The subcommands of {@code XINFO}. */
final class StreamInfo {
  private static final int DEFAULT_COUNT = 10;

  private StreamInfo() {}

  private static AppendLog existing(Call call) {
    AppendLog log = call.db().get(call.key(2), AppendLog.empty());
    if (!log.isLive()) {
      throw RedisException.noSuchKey();
    }
    return log;
  }

  static Reply consumers(Call call, Polls polls) {
    existing(call);
    LogGroup group = ConsumerGroup.ofSubcommand(call).state();
    long nowMs = call.db().nowMs();
    Polls.OfStream seen = polls.of(call, call.key(2));
    return StreamReplies.each(
        group.consumers(),
        each -> new ReplyMap()
            .put("name", Reply.text(each.name()))
            .put("pending", pendingOf(group, each).size())
            .put("idle", since(seen.lastMs(group, each), nowMs))
            .put("inactive", since(each.activeMs(), nowMs))
            .reply());
  }

  static Reply position(Call call) {
    existing(call);
    return StreamReplies.id(
        StreamCommands.readUpTo(ConsumerGroup.ofSubcommand(call).state()));
  }

  static Reply unread(Call call) {
    existing(call);
    return UnreadRuns.reply(ConsumerGroup.ofSubcommand(call).state());
  }

  private static long since(long timeMs, long nowMs) {
    return timeMs == LogGroup.UNKNOWN ? timeMs : Math.max(0, nowMs - timeMs);
  }

  private static List<LogGroup.Pending> pendingOf(LogGroup group, LogGroup.Consumer consumer) {
    return group.pendingOf(consumer.name(), LogId.MIN, LogId.MAX);
  }

  static Reply groups(Call call) {
    AppendLog log = existing(call);
    Progress progress = new Progress(log);
    return StreamReplies.each(log.groups(), group -> {
      ReplyMap info = new ReplyMap()
          .put("name", Reply.text(group.name()))
          .put("consumers", group.consumers().size())
          .put("pending", group.pending().size());
      return withProgress(info, group, progress).reply();
    });
  }

  private static ReplyMap withProgress(ReplyMap info, LogGroup group, Progress progress) {
    return info.put("last-delivered-id", StreamReplies.id(group.lastRead()))
        .put("entries-read", ifKnown(progress.entriesRead(group)))
        .put("lag", ifKnown(progress.lag(group)));
  }

  private static Reply ifKnown(@Nullable Long number) {
    return number == null ? Reply.NULL : Reply.of(number);
  }

  static Reply stream(Call call, Polls polls) {
    AppendLog log = existing(call);
    Progress progress = new Progress(log);
    List<AppendLog.Entry> entries = log.entries();
    // The entries are in a balanced tree with one node each.
    ReplyMap info = new ReplyMap()
        .put("length", entries.size())
        .put("radix-tree-keys", entries.size())
        .put("radix-tree-nodes", entries.size())
        .put("last-generated-id", StreamReplies.id(log.lastId()))
        .put("max-deleted-entry-id", StreamReplies.id(log.maxDeletedId()))
        .put("entries-added", log.entriesAdded())
        .put("recorded-first-entry-id", StreamReplies.id(progress.firstId()));
    if (call.size() == 3) {
      return info.put("groups", log.groups().size())
          .put("first-entry", entryAt(entries, 0))
          .put("last-entry", entryAt(entries, entries.size() - 1))
          .reply();
    }
    long count = fullCount(call);
    Polls.OfStream seen = polls.of(call, call.key(2));
    return info.put("entries", StreamReplies.entries(StreamReplies.first(count, entries)))
        .put(
            "groups", StreamReplies.each(log.groups(), group -> full(group, progress, seen, count)))
        .reply();
  }

  private static Reply entryAt(List<AppendLog.Entry> entries, int index) {
    return entries.isEmpty() ? Reply.NULL : StreamReplies.entry(entries.get(index));
  }

  /** Parses {@code FULL [COUNT count]}. */
  private static long fullCount(Call call) {
    boolean hasCount = call.size() == 6 && call.option(4).equals("count");
    if (!call.option(3).equals("full") || (call.size() != 4 && !hasCount)) {
      throw StreamReplies.subcommandSyntax(call);
    }
    long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
    return count < 0 ? DEFAULT_COUNT : count;
  }

  private static Reply full(LogGroup group, Progress progress, Polls.OfStream seen, long count) {
    List<LogGroup.Pending> pending = StreamReplies.first(count, group.pending());
    return withProgress(new ReplyMap().put("name", Reply.text(group.name())), group, progress)
        .put("pel-count", group.pending().size())
        .put(
            "pending",
            StreamReplies.each(pending, each -> PendingList.details(each, each.deliveredMs())))
        .put(
            "consumers",
            StreamReplies.each(
                group.consumers(), each -> full(group, each, seen.lastMs(group, each), count)))
        .reply();
  }

  private static Reply full(LogGroup group, LogGroup.Consumer consumer, long seenMs, long count) {
    List<LogGroup.Pending> pending = pendingOf(group, consumer);
    Reply listed = StreamReplies.each(
        StreamReplies.first(count, pending),
        each -> Reply.array(
            StreamReplies.id(each.id()),
            Reply.of(each.deliveredMs()),
            Reply.of(each.deliveries())));
    return new ReplyMap()
        .put("name", Reply.text(consumer.name()))
        .put("seen-time", seenMs)
        .put("active-time", consumer.activeMs())
        .put("pel-count", pending.size())
        .put("pending", listed)
        .reply();
  }
}
