package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Copies what a stream has beside its entries: its counters, consumer groups, consumers and pending entries. */
record StreamState(RedisConnection source, KeySink writer, SourceKey key) {
  private static final int PAGE = 500;

  /** Returns the smallest id after an id, or null if there is none. Servers before Redis 6.2 have no exclusive ranges. */
  static @Nullable String idAfter(String id) {
    int dash = id.indexOf('-');
    try {
      long ms = Long.parseUnsignedLong(id.substring(0, Math.max(0, dash)));
      long sequence = Long.parseUnsignedLong(id.substring(dash + 1)) + 1;
      if (sequence == 0 && ++ms == 0) {
        return null;
      }
      return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
    } catch (NumberFormatException e) {
      throw new UnexpectedReplyException("the server sent an invalid stream id");
    }
  }

  /** Copies the state. The entries must have been written, because only an existing entry can be pending. */
  void copy() {
    source.send(Request.of("XINFO", "STREAM", key.name));
    // The reply has the first and the last entry.
    Reply info = source.receive(2 * writer.maxPageBytes());
    if (info instanceof Reply.Failure failure && failure.text().startsWith("ERR no such key")) {
      return;
    }
    writer.write(key, counters(Replies.fields(info)));
    for (Reply group : Replies.array(source.call(Request.of("XINFO", "GROUPS", key.name)))) {
      copyGroup(Replies.fields(group));
    }
  }

  private List<Request> counters(Map<String, Reply> info) {
    List<Request> writes = new ArrayList<>();
    if (!key.isStarted) {
      // No other command creates a stream without entries and without a last id.
      writes.add(Request.of("XGROUP", "CREATE", key.name, "import", "0", "MKSTREAM"));
      writes.add(Request.of("XGROUP", "DESTROY", key.name, "import"));
    }
    Request setId = Request.of("XSETID", key.name, bytes(info, "last-generated-id"));
    if (info.get("entries-added") instanceof Reply.Int added) {
      setId.add("ENTRIESADDED", added.value(), "MAXDELETEDID", bytes(info, "max-deleted-entry-id"));
    }
    writes.add(setId);
    return writes;
  }

  private void copyGroup(Map<String, Reply> info) {
    byte[] group = bytes(info, "name");
    Request create =
        Request.of("XGROUP", "CREATE", key.name, group, bytes(info, "last-delivered-id"));
    if (info.get("entries-read") instanceof Reply.Int read) {
      create.add("ENTRIESREAD", read.value());
    }
    writer.write(key, List.of(create));
    for (Reply consumer :
        Replies.array(source.call(Request.of("XINFO", "CONSUMERS", key.name, group)))) {
      byte[] name = bytes(Replies.fields(consumer), "name");
      writer.write(key, List.of(Request.of("XGROUP", "CREATECONSUMER", key.name, group, name)));
    }
    String from = "-";
    while (from != null) {
      from = copyPending(group, from);
    }
  }

  /** Copies one page of pending entries. Returns the start of the next page, or null after the last. */
  private @Nullable String copyPending(byte[] group, String from) {
    List<Reply> pending =
        Replies.array(source.call(Request.of("XPENDING", key.name, group, from, "+", PAGE)));
    List<Request> claims = new ArrayList<>(pending.size());
    String id = from;
    for (Reply each : pending) {
      List<Reply> parts = Replies.array(each, 4);
      id = Replies.text(parts.get(0));
      claims.add(Request.of("XCLAIM", key.name, group, Replies.bytes(parts.get(1)), 0, id)
          .add("IDLE", Replies.number(parts.get(2)), "RETRYCOUNT", Replies.number(parts.get(3)))
          .add("FORCE", "JUSTID"));
    }
    writer.write(key, claims);
    return pending.size() < PAGE ? null : idAfter(id);
  }

  private static byte[] bytes(Map<String, Reply> info, String field) {
    return Replies.bytes(info.getOrDefault(field, Reply.NULL));
  }
}
