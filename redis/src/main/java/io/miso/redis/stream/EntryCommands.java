package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Set;

/** The commands that list and remove entries, and {@code XSETID}. */
final class EntryCommands {
  private static final long ABSENT = -1;

  private EntryCommands() {}

  private static AppendLog stream(Call call) {
    return call.db().get(call.key(1), AppendLog.empty());
  }

  static Reply length(Call call) {
    return Reply.of(stream(call).size());
  }

  static Reply range(Call call, boolean isReversed) {
    LogId first = StreamIds.start(call.text(isReversed ? 3 : 2));
    LogId last = StreamIds.end(call.text(isReversed ? 2 : 3));
    long count = Long.MAX_VALUE;
    for (int i = 4; i < call.size(); i += 2) {
      if (!call.option(i).equals("count") || i + 1 == call.size()) {
        throw RedisException.syntax();
      }
      count = Math.max(0, call.integer(i + 1));
    }
    AppendLog log = stream(call);
    if (count == 0 && log.isLive()) {
      return Reply.NULL_ARRAY;
    }
    List<AppendLog.Entry> entries = log.entries(first, last);
    return StreamReplies.generated(
        (int) Math.min(count, entries.size()),
        index -> StreamReplies.entry(entries.get(isReversed ? entries.size() - 1 - index : index)));
  }

  static Reply delete(Call call) {
    AppendLog before = stream(call);
    if (!before.isLive()) {
      return Reply.ZERO;
    }
    Set<LogId> ids = StreamIds.allFrom(call, 2);
    ids.removeIf(id -> before.entries(id, id).isEmpty());
    if (!ids.isEmpty()) {
      call.db().edit(call.key(1), AppendLog.empty(), (log, writer) -> log.remove(writer, ids));
      call.notify(EventClass.STREAM, "xdel", call.key(1));
    }
    return Reply.of(ids.size());
  }

  static Reply trim(Call call) {
    Trimming trimming = new Trimming(call);
    int index = 2;
    while (index < call.size()) {
      int next = trimming.parse(index);
      if (next == index) {
        throw RedisException.syntax();
      }
      index = next;
    }
    trimming.validate(true);
    return Reply.of(trimming.apply(call.key(1), stream(call)));
  }

  static Reply setId(Call call) {
    LogId last = StreamIds.exact(call.text(2));
    long added = ABSENT;
    LogId deleted = LogId.MIN;
    for (int i = 3; i < call.size(); i += 2) {
      switch (i + 1 < call.size() ? call.option(i) : "") {
        case "entriesadded" -> {
          added = call.integer(i + 1);
          if (added < 0) {
            throw new RedisException("ERR entries_added must be positive");
          }
        }
        case "maxdeletedid" -> {
          deleted = StreamIds.exact(call.text(i + 1));
          requireNotBelow(last, deleted, "the provided max_deleted_entry_id");
        }
        default -> throw RedisException.syntax();
      }
    }
    setCounters(call, last, added, deleted);
    return Reply.OK;
  }

  private static void setCounters(Call call, LogId last, long added, LogId deleted) {
    AppendLog before = stream(call);
    if (!before.isLive()) {
      throw RedisException.noSuchKey();
    }
    requireNotBelow(last, before.maxDeletedId(), "current max_deleted_entry_id");
    if (before.size() > 0) {
      LogId top = before.entries().get(before.size() - 1).id();
      requireNotBelow(last, top, "the target stream top item");
    }
    if (added != ABSENT && added < before.size()) {
      throw new RedisException(
          "ERR The entries_added specified in XSETID is smaller than the target stream length");
    }
    long newAdded = added == ABSENT ? before.entriesAdded() : added;
    LogId newDeleted = deleted.equals(LogId.MIN) ? before.maxDeletedId() : deleted;
    Database db = call.db();
    db.edit(
        call.key(1),
        AppendLog.empty(),
        (log, writer) -> log.setCounters(writer, db.stamp(), last, newAdded, newDeleted));
    call.notify(EventClass.STREAM, "xsetid", call.key(1));
  }

  private static void requireNotBelow(LogId id, LogId lowest, String name) {
    if (lowest.isAfter(id)) {
      throw new RedisException("ERR The ID specified in XSETID is smaller than " + name);
    }
  }
}
