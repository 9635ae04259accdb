package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Closure;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import java.util.Arrays;

/** The library {@code string}. */
final class StringLibrary {

  private static final int CASE_OFFSET = 'a' - 'A';

  private StringLibrary() {}

  static void install(LuaTable library) {
    library.function("len", args -> (double) args.string(1).length());
    library.function(
        "sub",
        args -> args.meter().counted(range(args.string(1), args.integer(2), args.integer(3, -1))));
    library.function("lower", args -> shift(args, 'A', 'Z', CASE_OFFSET));
    library.function("upper", args -> shift(args, 'a', 'z', -CASE_OFFSET));
    library.function(
        "reverse",
        args ->
            new StringBuilder(args.meter().counted(args.string(1))).reverse().toString());
    library.function("rep", StringLibrary::repeat);
    library.function("byte", StringLibrary::codes);
    library.function("char", StringLibrary::characters);
    library.function("dump", StringLibrary::dump);
    library.function("format", StringFormat::format);
    library.function("find", args -> StringSearch.first(args, true));
    library.function("match", args -> StringSearch.first(args, false));
    library.function("gmatch", StringSearch::iterator);
    library.put("gfind", library.get("gmatch"));
    library.function("gsub", StringSearch::replace);
  }

  /** Converts a position that may count from the end. */
  static int absolute(int position, String text) {
    return position >= 0 ? position : Math.max(0, text.length() + position + 1);
  }

  private static String range(String text, int first, int last) {
    int from = Math.max(1, absolute(first, text));
    int until = Math.min(text.length(), absolute(last, text));
    return from > until ? "" : text.substring(from - 1, until);
  }

  private static String shift(Args args, char first, char last, int offset) {
    byte[] bytes = Lua.bytes(args.meter().counted(args.string(1)));
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= first && bytes[i] <= last) {
        bytes[i] = (byte) (bytes[i] + offset);
      }
    }
    return Lua.string(bytes);
  }

  private static String repeat(Args args) {
    String text = args.string(1);
    int count = Math.max(0, args.integer(2));
    args.meter().allocateString((long) text.length() * count);
    return text.repeat(count);
  }

  private static Object codes(Args args) {
    String text = args.string(1);
    int first = args.integer(2, 1);
    String slice = range(text, first, args.integer(3, first));
    if (slice.length() + args.count() > Args.MAX_RESULTS) {
      throw new LuaError("stack overflow (string slice too long)");
    }
    Object[] codes = new Object[slice.length()];
    Arrays.setAll(codes, i -> (double) slice.charAt(i));
    return codes;
  }

  private static String characters(Args args) {
    Buffer result = new Buffer(args.meter());
    for (int i = 1; i <= args.count(); i++) {
      int code = args.integer(i);
      args.check(code >= 0 && code <= 255, i, "invalid value");
      result.add((char) code);
    }
    return result.build();
  }

  private static String dump(Args args) {
    if (args.function(1) instanceof Closure closure) {
      return closure.dump(args.meter());
    }
    throw new LuaError("unable to dump given function");
  }
}
