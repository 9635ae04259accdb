package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies a consumer group: its progress, consumers and pending entries. In MISO, an unread entry can arrive from a peer below the last delivered id. */
final class GroupState {
  private static final int PAGE = 500;

  private final RedisConnection source;
  private final KeySink writer;
  private final SourceKey key;
  private final Map<String, Reply> info;
  private final byte[] group;
  private final StreamId last;

  /** @param info the group's fields from {@code XINFO GROUPS} */
  GroupState(RedisConnection source, KeySink writer, SourceKey key, Map<String, Reply> info) {
    this.source = source;
    this.writer = writer;
    this.key = key;
    this.info = info;
    this.group = name(info);
    this.last = lastDelivered(info);
  }

  private static byte[] name(Map<String, Reply> info) {
    return Replies.bytes(info.getOrDefault("name", Reply.NULL));
  }

  private static StreamId lastDelivered(Map<String, Reply> info) {
    return id(info.getOrDefault("last-delivered-id", Reply.NULL));
  }

  private static StreamId id(Reply reply) {
    return StreamId.parse(Replies.text(reply));
  }

  /**
   * Copies the group. The stream's entries must have been written.
   *
   * @param server the fields of the source's {@code INFO}
   * @param deviations receives the reason if the copy will deliver entries again
   */
  void copy(Map<String, String> server, Consumer<String> deviations) {
    writer.write(key, creation(server, deviations));
    for (Reply consumer :
        Replies.array(source.call(Request.of("XINFO", "CONSUMERS", key.name, group)))) {
      byte[] name = name(Replies.fields(consumer));
      writer.write(key, List.of(Request.of("XGROUP", "CREATECONSUMER", key.name, group, name)));
    }
    StreamId from = StreamId.MIN;
    while (from != null) {
      from = copyPending(from);
    }
  }

  /** Returns the commands that create the group with its progress. */
  private List<Request> creation(Map<String, String> server, Consumer<String> deviations) {
    if (!NodeClient.hasStreamImport(server)) {
      return NodeClient.isNode(server) && lagShowsLateEntries()
          ? resumingAt(StreamId.MIN, "the source's release cannot list", deviations)
          : exactly(List.of());
    }
    Reply runs = source.call(Request.of("XINFO", "UNREAD", key.name, group));
    if (runs instanceof Reply.Array) {
      return exactly(Replies.array(runs));
    }
    StreamId position = id(source.call(Request.of("XINFO", "POSITION", key.name, group)));
    String obstacle =
        runs instanceof Reply.Failure ? "the source does not list" : "are too scattered to copy";
    return last.isAfter(position) ? resumingAt(position, obstacle, deviations) : exactly(List.of());
  }

  /** @param runs the reply to {@code XINFO UNREAD} */
  private List<Request> exactly(List<Reply> runs) {
    Request create = Request.of("XGROUP", "CREATE", key.name, group, last.toString());
    if (info.get("entries-read") instanceof Reply.Int read) {
      create.add("ENTRIESREAD", read.value());
    }
    Request unread = Request.of("XGROUP", "SETUNREAD", key.name, group);
    for (Reply run : runs) {
      List<Reply> bounds = Replies.array(run, 4);
      unread.add(Replies.text(bounds.get(0)), Replies.number(bounds.get(1)));
      unread.add(Replies.text(bounds.get(2)), Replies.number(bounds.get(3)));
    }
    return runs.isEmpty() ? List.of(create) : List.of(create, unread);
  }

  /** Repeating entries is better than skipping some. */
  private List<Request> resumingAt(
      StreamId position, String obstacle, Consumer<String> deviations) {
    deviations.accept(repetition(group, position.toString(), last.toString(), obstacle));
    return List.of(Request.of("XGROUP", "CREATE", key.name, group, position.toString()));
  }

  /** Returns the message for a group whose copy resumes before its last delivered id. */
  static String repetition(byte[] group, String position, String last, String obstacle) {
    return "its group '" + new String(group, StandardCharsets.UTF_8)
        + "' may get the entries after " + position + " and up to " + last
        + " again, because it has unread entries among them that " + obstacle
        + ". Let the group read those, and run the command again";
  }

  /** Release 0.3 shows only that there is such an entry. Its lag also counts trimmed entries, but then none is left up to the last delivered id. */
  private boolean lagShowsLateEntries() {
    return info.get("lag") instanceof Reply.Int lag
        && entriesAfterLast() < lag.value()
        && !Replies.array(
                source.call(Request.of("XRANGE", key.name, "-", last.toString(), "COUNT", 1)))
            .isEmpty();
  }

  private long entriesAfterLast() {
    long entries = 0;
    StreamId first = last.next();
    String cursor = first == null ? null : first.toString();
    while (cursor != null) {
      Reply reply = source.call(Paging.STREAM.read(key.name, cursor, PAGE));
      Paging.Page page = Paging.STREAM.page(key.name, cursor, PAGE, reply);
      entries += page.writes().size();
      cursor = page.next();
    }
    return entries;
  }

  /** Copies one page of pending entries. Returns the start of the next page, or null after the last. */
  private @Nullable StreamId copyPending(StreamId from) {
    List<Reply> pending = Replies.array(
        source.call(Request.of("XPENDING", key.name, group, from.toString(), "+", PAGE)));
    if (pending.isEmpty()) {
      return null;
    }
    StreamId end = id(Replies.array(pending.get(pending.size() - 1), 4).get(0));
    // An entry that was delivered during the copy is unread there, so it must not also be pending.
    boolean omitsUnread = end.isAfter(last) && hasMoved();
    List<Request> claims = new ArrayList<>(pending.size());
    for (Reply each : pending) {
      List<Reply> parts = Replies.array(each, 4);
      StreamId id = id(parts.get(0));
      if (!omitsUnread || !id.isAfter(last)) {
        claims.add(Request.of(
                "XCLAIM", key.name, group, Replies.bytes(parts.get(1)), 0, id.toString())
            .add("IDLE", Replies.number(parts.get(2)), "RETRYCOUNT", Replies.number(parts.get(3)))
            .add("FORCE", "JUSTID"));
      }
    }
    writer.write(key, claims);
    // Servers before Redis 6.2 have no exclusive ranges.
    return pending.size() < PAGE ? null : end.next();
  }

  /** Returns false if the last delivered id is still the same. Entries above it can then be pending because of {@code XGROUP SETID}. */
  private boolean hasMoved() {
    return Replies.array(source.call(Request.of("XINFO", "GROUPS", key.name))).stream()
        .map(Replies::fields)
        .anyMatch(now -> Arrays.equals(name(now), group) && !lastDelivered(now).equals(last));
  }
}
