package io.miso.redis.stream;

import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.stream.IntStream;

/** The command {@code XPENDING}. */
final class PendingList {
  private static final int SUMMARY_ARGUMENTS = 3;
  private static final int MAX_ARGUMENTS = 9;

  private PendingList() {}

  /** Returns the time since a delivery. It is 0 if the clock of the delivering node was ahead. */
  static long idleMs(LogGroup.Pending pending, long nowMs) {
    return Math.max(0, nowMs - pending.deliveredMs());
  }

  static Reply run(Call call) {
    if (call.size() == SUMMARY_ARGUMENTS) {
      return summary(ConsumerGroup.ofCommand(call).state());
    }
    if (call.size() < SUMMARY_ARGUMENTS + 3 || call.size() > MAX_ARGUMENTS) {
      throw RedisException.syntax();
    }
    boolean hasIdle = call.option(SUMMARY_ARGUMENTS).equals("idle");
    long minIdleMs = hasIdle ? call.integer(SUMMARY_ARGUMENTS + 1) : 0;
    int start = SUMMARY_ARGUMENTS + (hasIdle ? 2 : 0);
    if (start + 3 > call.size()) {
      throw RedisException.syntax();
    }
    long count = call.integer(start + 2);
    LogId first = StreamIds.start(call.text(start));
    LogId last = StreamIds.end(call.text(start + 1));
    LogGroup group = ConsumerGroup.ofCommand(call).state();
    List<LogGroup.Pending> pending = start + 3 < call.size()
        ? group.pendingOf(call.text(start + 3), first, last)
        : group.pending(first, last);
    long nowMs = call.db().nowMs();
    int[] selected = IntStream.range(0, pending.size())
        .filter(index -> minIdleMs <= 0 || idleMs(pending.get(index), nowMs) >= minIdleMs)
        .limit(Math.max(0, count))
        .toArray();
    return StreamReplies.generated(selected.length, index -> {
      LogGroup.Pending each = pending.get(selected[index]);
      return details(each, idleMs(each, nowMs));
    });
  }

  /** Returns a pending entry with its idle time or its delivery time. */
  static Reply details(LogGroup.Pending pending, long timeMs) {
    return Reply.array(
        StreamReplies.id(pending.id()),
        Reply.text(pending.consumer()),
        Reply.of(timeMs),
        Reply.of(pending.deliveries()));
  }

  private static Reply summary(LogGroup group) {
    List<LogGroup.Pending> all = group.pending();
    if (all.isEmpty()) {
      return Reply.array(Reply.ZERO, Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
    }
    return Reply.array(
        Reply.of(all.size()),
        StreamReplies.id(all.get(0).id()),
        StreamReplies.id(all.get(all.size() - 1).id()),
        StreamReplies.each(group.owners(), owner -> {
          int count = group.pendingOf(owner, LogId.MIN, LogId.MAX).size();
          return Reply.array(Reply.text(owner), Reply.text(Integer.toString(count)));
        }));
  }
}
