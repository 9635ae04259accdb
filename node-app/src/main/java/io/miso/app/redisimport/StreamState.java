package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Copies what a stream has beside its entries: its counters, consumer groups, consumers and pending entries.
 *
 * @param server the fields of the source's {@code INFO}
 */
record StreamState(
    RedisConnection source, Map<String, String> server, KeySink writer, SourceKey key) {

  /**
   * Copies the state. The entries must have been written.
   *
   * @param deviations receives the reason for each group that will deliver entries again
   */
  void copy(Consumer<String> deviations) {
    Reply info = source.call(Request.of("XINFO", "STREAM", key.name));
    if (info instanceof Reply.Failure failure && failure.text().startsWith("ERR no such key")) {
      return;
    }
    writer.write(key, counters(Replies.fields(info)));
    for (Reply group : Replies.array(source.call(Request.of("XINFO", "GROUPS", key.name)))) {
      new GroupState(source, writer, key, Replies.fields(group)).copy(server, deviations);
    }
  }

  private List<Request> counters(Map<String, Reply> info) {
    List<Request> writes = new ArrayList<>();
    if (!key.isStarted) {
      writes.addAll(emptyStream(key));
    }
    Request setId = Request.of("XSETID", key.name, bytes(info, "last-generated-id"));
    if (info.get("entries-added") instanceof Reply.Int added) {
      setId.add("ENTRIESADDED", added.value(), "MAXDELETEDID", bytes(info, "max-deleted-entry-id"));
    }
    writes.add(setId);
    return writes;
  }

  /** Returns the only commands that create a stream without entries and without a last id. */
  static List<Request> emptyStream(SourceKey key) {
    return List.of(
        Request.of("XGROUP", "CREATE", key.name, "import", "0-0", "MKSTREAM"),
        Request.of("XGROUP", "DESTROY", key.name, "import"));
  }

  private static byte[] bytes(Map<String, Reply> info, String field) {
    return Replies.bytes(info.getOrDefault(field, Reply.NULL));
  }
}
