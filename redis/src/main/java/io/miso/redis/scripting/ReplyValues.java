package io.miso.redis.scripting;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.util.Iterator;
import java.util.List;

/** Converts the reply of a command to the Lua value that the calling script gets. */
final class ReplyValues {

  private final boolean isResp3;
  private final Meter meter;

  private ReplyValues(boolean isResp3, Meter meter) {
    this.isResp3 = isResp3;
    this.meter = meter;
  }

  static Object of(Reply reply, int protocol, Meter meter) {
    return new ReplyValues(protocol == 3, meter).value(reply);
  }

  private Object value(Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      meter.allocateString(bulk.bytes().length);
      return Lua.string(bulk.bytes());
    } else if (reply instanceof Reply.LazyBulk lazy) {
      return value(new Reply.Bulk(lazy.bytes().get()));
    } else if (reply instanceof Reply.Int integer) {
      return (double) integer.value();
    } else if (reply instanceof Reply.Status status) {
      return tagged("ok", meter.counted(status.text()));
    } else if (reply instanceof Reply.Failure failure) {
      return tagged("err", meter.counted(failure.text()));
    } else if (reply instanceof Reply.Null) {
      return isResp3 ? NIL : false;
    } else if (reply instanceof Reply.Real real) {
      return isResp3 ? tagged("double", real.value()) : meter.counted(Numbers.format(real.value()));
    } else if (reply instanceof Reply.Bool bool) {
      return isResp3 ? Boolean.valueOf(bool.value()) : value(Reply.of(bool.value()));
    } else if (reply instanceof Reply.BigNumber big) {
      return isResp3 ? tagged("big_number", big.digits()) : big.digits();
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return isResp3 ? verbatim(verbatim) : meter.counted(verbatim.text());
    }
    return aggregate(reply);
  }

  private LuaTable aggregate(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array(array.elements());
    } else if (reply instanceof Reply.Members members) {
      return isResp3 ? set(members.elements()) : array(members.elements());
    } else if (reply instanceof Reply.Entries entries) {
      return isResp3 ? map(entries.keysAndValues()) : array(entries.keysAndValues());
    } else if (reply instanceof Reply.Pairs pairs) {
      return isResp3 ? pairs(pairs.elements()) : array(pairs.elements());
    }
    throw new IllegalArgumentException(
        "a command that scripts can call has returned " + reply.getClass());
  }

  private LuaTable array(List<? extends Reply> elements) {
    LuaTable array = new LuaTable(meter);
    int key = 0;
    for (Reply element : elements) {
      array.initialize(++key, value(element));
    }
    return array;
  }

  private LuaTable pairs(List<? extends Reply> elements) {
    LuaTable pairs = new LuaTable(meter);
    for (int i = 0; i < elements.size(); i += 2) {
      pairs.initialize(i / 2 + 1, array(elements.subList(i, i + 2)));
    }
    return pairs;
  }

  private LuaTable set(List<? extends Reply> members) {
    LuaTable set = new LuaTable(meter);
    members.forEach(member -> set.put(value(member), true));
    return tagged("set", set);
  }

  private LuaTable map(List<? extends Reply> keysAndValues) {
    LuaTable map = new LuaTable(meter);
    for (Iterator<? extends Reply> next = keysAndValues.iterator(); next.hasNext(); ) {
      map.put(value(next.next()), value(next.next()));
    }
    return tagged("map", map);
  }

  private LuaTable verbatim(Reply.Verbatim verbatim) {
    LuaTable fields = tagged("string", meter.counted(verbatim.text()));
    fields.put("format", verbatim.format());
    return tagged("verbatim_string", fields);
  }

  private LuaTable tagged(String tag, Object value) {
    return LuaReplies.tagged(meter, tag, value);
  }
}
