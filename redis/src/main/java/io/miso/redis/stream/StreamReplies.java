package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.LogId;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Builds the replies and errors that several stream commands share. */
final class StreamReplies {
  /** The name of the one field of an entry whose payload is not an array. */
  static final String SOLE_FIELD = "value";

  private StreamReplies() {}

  static Reply id(LogId id) {
    return Reply.text(id.toString());
  }

  /** Returns an entry's id with its fields and values. A payload that is not an array becomes the field {@code value}. */
  static Reply entry(AppendLog.Entry entry) {
    Reply fields = entry.payload() instanceof ArrayValue array
        ? each(array.elements(), Values::reply)
        : Reply.array(Reply.text(SOLE_FIELD), Values.reply(entry.payload()));
    return Reply.array(id(entry.id()), fields);
  }

  static Reply entries(List<AppendLog.Entry> entries) {
    return each(entries, StreamReplies::entry);
  }

  /** Returns an array that converts the elements of an immutable list on access, so that a large reply is not in memory twice. */
  static <T> Reply each(List<T> elements, Function<T, Reply> convert) {
    return generated(elements.size(), index -> convert.apply(elements.get(index)));
  }

  /** Like {@link #each}, for the elements at the indexes below a size. */
  static Reply generated(int size, IntFunction<Reply> element) {
    return new Reply.Array(new ComputedList<>(size, element));
  }

  /** Returns the first elements of a list; all of them if the count is 0. */
  static <T> List<T> first(long count, List<T> all) {
    return count == 0 || count >= all.size() ? all : all.subList(0, (int) count);
  }

  /** Returns the error for invalid options of a subcommand. */
  static RedisException subcommandSyntax(Call call) {
    String name = call.text(1);
    return new RedisException("ERR unknown subcommand or wrong number of arguments for '" + name
        + "'. Try " + call.text(0).toUpperCase(Locale.ROOT) + " HELP.");
  }
}
