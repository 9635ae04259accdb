package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaFunction;
import io.miso.redis.lua.LuaTable;
import java.util.stream.IntStream;

/** The library {@code table}. */
final class TableLibrary {

  private TableLibrary() {}

  static void install(LuaTable library) {
    library.function("concat", TableLibrary::concat);
    library.function("insert", TableLibrary::insert);
    library.function("remove", TableLibrary::remove);
    library.function("sort", TableSort::sort);
    library.function("getn", args -> (double) args.table(1).length());
    library.function("maxn", TableLibrary::highestKey);
    library.function("foreach", args -> forEach(args, args.table(1).keys()));
    library.function("foreachi", args -> forEach(args, positions(args.table(1).length())));
    library.function("setn", args -> {
      throw new LuaError("'setn' is obsolete");
    });
  }

  private static String concat(Args args) {
    String separator = args.string(2, "");
    LuaTable table = args.table(1);
    int last = args.integer(4, table.length());
    Buffer result = new Buffer(args.meter());
    for (long i = args.integer(3, 1); i <= last; i++) {
      Object item = table.get((int) i);
      String text = Lua.asString(item);
      if (text == null) {
        throw new LuaError(
            "invalid value (" + Lua.typeName(item) + ") at index " + i + " in table for 'concat'");
      }
      result.add(text).add(i < last ? separator : "");
    }
    return result.build();
  }

  private static Object insert(Args args) {
    LuaTable table = args.table(1);
    if (args.count() != 2 && args.count() != 3) {
      throw new LuaError("wrong number of arguments to 'insert'");
    }
    int end = table.length() + 1;
    int position = args.count() == 2 ? end : args.integer(2);
    for (int i = end; i > position; i--) {
      args.meter().work(1);
      table.set(i, table.get(i - 1));
    }
    table.set(position, args.get(args.count()));
    return Lua.results();
  }

  private static Object remove(Args args) {
    LuaTable table = args.table(1);
    int last = table.length();
    int position = args.integer(2, last);
    if (position < 1 || position > last) {
      return Lua.results();
    }
    Object removed = table.get(position);
    for (int i = position; i < last; i++) {
      table.set(i, table.get(i + 1));
    }
    table.set(last, NIL);
    args.meter().work(last - position);
    return removed;
  }

  private static double highestKey(Args args) {
    double highest = 0;
    for (Object key : args.table(1).keys()) {
      highest = key instanceof Double number ? Math.max(highest, number) : highest;
    }
    return highest;
  }

  private static Iterable<Object> positions(int count) {
    return () ->
        IntStream.rangeClosed(1, count).<Object>mapToObj(Double::valueOf).iterator();
  }

  private static Object forEach(Args args, Iterable<Object> keys) {
    LuaFunction action = args.function(2);
    for (Object key : keys) {
      Object result = args.vm().callForValue(action, key, args.table(1).get(key));
      if (result != NIL) {
        return result;
      }
    }
    return Lua.results();
  }
}
