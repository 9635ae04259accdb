package io.miso.redis.scripting;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.command.DiscardedException;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the result of a script to its reply. The conversion uses no metamethods. */
final class LuaReplies {

  static final int MAX_DEPTH = 256;
  private static final int REPLY_BYTES = 32;
  private static final String TOO_DEEP = "reached lua stack limit";

  private final Meter meter;
  private final boolean keepsBooleans;
  private boolean isTooDeep;

  private LuaReplies(Meter meter, boolean keepsBooleans) {
    this.meter = meter;
    this.keepsBooleans = keepsBooleans;
  }

  /** Converts a result. If it is nested too deeply, the transaction is discarded, and the reply has an error at that depth, as in Valkey. */
  static Reply toReply(Object result, Meter meter, ScriptRun run) {
    LuaReplies conversion = new LuaReplies(meter, run.protocol == 3);
    Reply reply = conversion.reply(result, 0);
    if (conversion.isTooDeep) {
      throw run.call.isNested()
          ? DiscardedException.of(run.call, TOO_DEEP)
          : new DiscardedException(reply);
    }
    return reply;
  }

  /** Returns a table with one field, which is how scripts represent most types of replies. */
  static LuaTable tagged(Meter meter, String tag, Object value) {
    LuaTable table = new LuaTable(meter);
    table.put(tag, value);
    return table;
  }

  /** Returns the text of a table that represents an error reply, or null. */
  static @Nullable String errorText(Object value) {
    return value instanceof LuaTable table && table.get("err") instanceof String text ? text : null;
  }

  private Reply reply(Object value, int depth) {
    meter.allocate(REPLY_BYTES);
    if (value instanceof String text) {
      return Reply.text(meter.counted(text));
    } else if (value instanceof Double number) {
      return Reply.of(Lua.toLong(number));
    } else if (value instanceof Boolean flag) {
      return keepsBooleans ? new Reply.Bool(flag) : flag ? Reply.ONE : Reply.NULL;
    } else if (value instanceof LuaTable table) {
      isTooDeep |= depth == MAX_DEPTH;
      return isTooDeep ? new Reply.Failure("ERR " + TOO_DEEP) : table(table, depth + 1);
    }
    return Reply.NULL;
  }

  private Reply table(LuaTable table, int depth) {
    if (table.get("err") instanceof String text) {
      return new Reply.Failure(meter.counted(text));
    } else if (table.get("ok") instanceof String text) {
      return new Reply.Status(meter.counted(text));
    } else if (table.get("double") instanceof Double number) {
      return new Reply.Real(number);
    } else if (table.get("big_number") instanceof String digits) {
      return new Reply.BigNumber(meter.counted(digits).replace('\r', ' ').replace('\n', ' '));
    } else if (table.get("verbatim_string") instanceof LuaTable fields
        && fields.get("format") instanceof String format
        && fields.get("string") instanceof String text) {
      return new Reply.Verbatim(String.format("%-3.3s", format), meter.counted(text));
    } else if (table.get("map") instanceof LuaTable map) {
      return new Reply.Entries(entries(map, true, depth));
    } else if (table.get("set") instanceof LuaTable set) {
      return new Reply.Members(entries(set, false, depth));
    }
    List<Reply> elements = new ArrayList<>();
    for (int key = 1; table.get(key) != NIL; key++) {
      elements.add(reply(table.get(key), depth));
    }
    return new Reply.Array(elements);
  }

  private List<Reply> entries(LuaTable table, boolean withValues, int depth) {
    List<Reply> replies = new ArrayList<>();
    for (Object key : table.keys()) {
      replies.add(reply(key, depth));
      if (withValues) {
        replies.add(reply(table.get(key), depth));
      }
    }
    return replies;
  }
}
