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

/**
 * Copies what a stream has beside its entries: its counters, consumer groups, consumers and pending entries.
 *
 * @param server the fields of the source's {@code INFO}
 */
record StreamState(
    RedisConnection source, Map<String, String> server, KeySink writer, SourceKey key) {
  private static final int PAGE = 500;

  /** Returns the smallest id after an id, or null if there is none. Servers before Redis 6.2 have no exclusive ranges. */
  private static @Nullable String idAfter(String id) {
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

  /** Copies the state. The entries must have been written. */
  void copy() {
    Reply info = source.call(Request.of("XINFO", "STREAM", key.name));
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
    String last = Replies.text(info.getOrDefault("last-delivered-id", Reply.NULL));
    String position =
        position(group, last, info.get("lag") instanceof Reply.Int lag ? lag.value() : 0);
    Request create = Request.of("XGROUP", "CREATE", key.name, group, position);
    if (position.equals(last) && info.get("entries-read") instanceof Reply.Int read) {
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

  /** Returns an id up to which a group has read every entry. In MISO, an unread entry can arrive from a peer below the last delivered id. */
  private String position(byte[] group, String last, long unread) {
    if (NodeClient.hasStreamImport(server)) {
      return Replies.text(source.call(Request.of("XINFO", "POSITION", key.name, group)));
    }
    // Release 0.3 shows only that there is such an entry.
    return NodeClient.isNode(server) && entriesAfter(last) < unread ? "0-0" : last;
  }

  private long entriesAfter(String id) {
    long entries = 0;
    String cursor = idAfter(id);
    while (cursor != null) {
      Reply reply = source.call(Paging.STREAM.read(key.name, cursor, PAGE));
      Paging.Page page = Paging.STREAM.page(key.name, cursor, PAGE, reply);
      entries += page.writes().size();
      cursor = page.next();
    }
    return entries;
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
