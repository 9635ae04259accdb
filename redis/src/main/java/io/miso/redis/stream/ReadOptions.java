package io.miso.redis.stream;

import io.miso.redis.command.Call;
import io.miso.redis.command.Timeouts;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of {@code XREAD} or {@code XREADGROUP}.
 *
 * @param count 0 for no limit
 * @param timeoutMs {@link #NO_BLOCKING}, or 0 for no timeout
 * @param group null for {@code XREAD}
 * @param firstKey the position of the first key; the ids follow the keys
 */
record ReadOptions(
    long count,
    long timeoutMs,
    @Nullable String group,
    String consumer,
    boolean needsAck,
    int firstKey,
    int streams) {
  static final long NO_BLOCKING = -1;

  /** Each repetition of a key can add its whole stream to the reply. */
  private static final int MAX_REPETITIONS = 16;

  static ReadOptions parse(Call call, boolean inGroup) {
    long count = 0;
    long timeoutMs = NO_BLOCKING;
    String group = null;
    String consumer = "";
    boolean needsAck = true;
    int index = 1;
    while (index < call.size()) {
      String option = call.option(index++);
      int rest = call.size() - index;
      if (option.equals("block") && rest > 0) {
        timeoutMs = Timeouts.ofMillis(call, index++);
      } else if (option.equals("count") && rest > 0) {
        count = Math.max(0, call.integer(index++));
      } else if (option.equals("group") && rest > 1) {
        requireGroup(inGroup, "GROUP");
        group = call.text(index++);
        consumer = call.text(index++);
      } else if (option.equals("noack")) {
        requireGroup(inGroup, "NOACK");
        needsAck = false;
      } else if (option.equals("streams") && rest > 0) {
        requireBalanced(call, rest, inGroup);
        if (inGroup && group == null) {
          throw new RedisException("ERR Missing GROUP option for XREADGROUP");
        }
        requireFewRepetitions(call, index, rest / 2);
        return new ReadOptions(count, timeoutMs, group, consumer, needsAck, index, rest / 2);
      } else {
        break;
      }
    }
    throw RedisException.syntax();
  }

  private static void requireGroup(boolean inGroup, String option) {
    if (!inGroup) {
      throw new RedisException("ERR The " + option
          + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }

  private static void requireBalanced(Call call, int keysAndIds, boolean inGroup) {
    if (keysAndIds % 2 != 0) {
      throw new RedisException("ERR Unbalanced '" + call.command().name()
          + "' list of streams: for each stream key an ID or '" + (inGroup ? '>' : '$')
          + "' must be specified.");
    }
  }

  private static void requireFewRepetitions(Call call, int firstKey, int streams) {
    if (streams <= MAX_REPETITIONS) {
      return;
    }
    Map<Key, Integer> repetitions = new HashMap<>();
    for (Key key : call.keys(firstKey, firstKey + streams)) {
      if (repetitions.merge(key, 1, Integer::sum) > MAX_REPETITIONS) {
        throw new RedisException(
            "ERR one command may name a stream at most " + MAX_REPETITIONS + " times");
      }
    }
  }

  /** Returns the positions of the keys, or none if the arguments are invalid. */
  static List<Integer> keyPositions(byte[][] args) {
    int index = 1;
    while (index < args.length) {
      String option = new String(args[index++], StandardCharsets.ISO_8859_1);
      switch (option.toLowerCase(Locale.ROOT)) {
        case "block", "count" -> index++;
        case "group" -> index += 2;
        case "noack" -> {}
        case "streams" -> {
          int rest = args.length - index;
          return rest % 2 != 0
              ? List.of()
              : IntStream.range(index, index + rest / 2).boxed().toList();
        }
        default -> {
          return List.of();
        }
      }
    }
    return List.of();
  }

  int keyAt(int stream) {
    return firstKey + stream;
  }

  int idAt(int stream) {
    return firstKey + streams + stream;
  }

  /**
   * Returns the reply of the command, or blocks the client if there are no results.
   *
   * @param results alternating keys and arrays of entries
   */
  Reply reply(Call call, List<Reply> results, byte[][] retryArgs) {
    if (results.isEmpty()) {
      return timeoutMs == NO_BLOCKING
          ? Reply.NULL_ARRAY
          : call.block(call.keys(firstKey, idAt(0)), timeoutMs, Reply.NULL_ARRAY, retryArgs);
    }
    return call.protocol() == 2
        ? StreamReplies.generated(
            results.size() / 2, i -> Reply.array(results.get(2 * i), results.get(2 * i + 1)))
        : new Reply.Entries(results);
  }
}
