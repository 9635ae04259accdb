package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The command {@code XREAD}. */
final class StreamRead {
  private StreamRead() {}

  static Reply run(Call call) {
    ReadOptions options = ReadOptions.parse(call, false);
    byte[][] retryArgs = call.args().clone();
    List<Reply> results = new ArrayList<>();
    for (int stream = 0; stream < options.streams(); stream++) {
      int keyAt = options.keyAt(stream);
      int idAt = options.idAt(stream);
      // A blocked client keeps waiting while its key has another type.
      boolean isReplaced =
          call.isUnblocking() && !(call.db().find(call.key(keyAt)) instanceof AppendLog);
      AppendLog log =
          isReplaced ? AppendLog.empty() : call.db().get(call.key(keyAt), AppendLog.empty());
      LogId after = position(log, call.text(idAt));
      if (call.text(idAt).equals("$")) {
        retryArgs[idAt] = after.toString().getBytes(StandardCharsets.ISO_8859_1);
      }
      List<AppendLog.Entry> entries = log.entriesAfter(after);
      if (!entries.isEmpty()) {
        results.add(Reply.bulk(call.arg(keyAt)));
        results.add(StreamReplies.entries(StreamReplies.first(options.count(), entries)));
      }
    }
    return options.reply(call, results, retryArgs);
  }

  /** Returns the id after which to read. */
  private static LogId position(AppendLog log, String text) {
    return switch (text) {
      case "$" -> log.lastId();
      case "+" -> Objects.requireNonNullElse(log.lastId().previous(), LogId.MIN);
      case ">" ->
        throw new RedisException("ERR The > ID can be specified only when calling XREADGROUP using"
            + " the GROUP <group> <consumer> option.");
      default -> StreamIds.exact(text);
    };
  }
}
