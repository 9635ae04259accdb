package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Builtin;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.NumberText;
import io.miso.redis.lua.Vm;
import java.math.BigInteger;
import java.util.Arrays;

/** The basic functions for errors, conversions, tables and argument lists. */
final class BaseLibrary {

  private static final double KILOBYTE = 1024;

  private BaseLibrary() {}

  static void install(LuaTable globals) {
    globals.put("_G", globals);
    globals.put("_VERSION", "Lua 5.1");
    globals.function("assert", BaseLibrary::require);
    globals.function("error", BaseLibrary::error);
    globals.function(
        "pcall",
        args ->
            args.vm().protectedCall(args.any(1), args.from(2), error -> error).withStatus());
    globals.function("xpcall", BaseLibrary::callWithHandler);
    globals.function("type", args -> Lua.typeName(args.any(1)));
    globals.function("tostring", BaseLibrary::toText);
    globals.function("tonumber", BaseLibrary::toNumber);
    globals.function("select", BaseLibrary::select);
    globals.function("unpack", BaseLibrary::unpack);
    globals.function("rawequal", args -> Lua.rawEquals(args.any(1), args.any(2)));
    globals.function("rawget", args -> args.table(1).get(args.any(2)));
    globals.function("rawset", BaseLibrary::rawSet);
    globals.function("getmetatable", BaseLibrary::getMetatable);
    globals.function("setmetatable", BaseLibrary::setMetatable);
    globals.function("collectgarbage", BaseLibrary::collectGarbage);
    globals.function("gcinfo", args -> Math.floor(args.meter().estimatedBytes() / KILOBYTE));
    Builtin next = new Builtin(BaseLibrary::next);
    Builtin nextItem = new Builtin(BaseLibrary::nextItem);
    globals.put("next", next);
    globals.function("pairs", args -> Lua.results(next, args.table(1), NIL));
    globals.function("ipairs", args -> Lua.results(nextItem, args.table(1), 0.0));
  }

  private static Object require(Args args) {
    if (!Lua.isTrue(args.any(1))) {
      throw new LuaError(args.string(2, "assertion failed!"));
    }
    return args.from(1);
  }

  private static Object error(Args args) {
    int level = args.integer(2, 1);
    String text = Lua.asString(args.get(1));
    throw LuaError.of(text != null && level > 0 ? args.vm().where(level) + text : args.get(1));
  }

  private static Object callWithHandler(Args args) {
    Object handler = args.any(2);
    Vm vm = args.vm();
    return vm.protectedCall(
            args.get(1),
            Lua.results(),
            error -> Lua.first(
                vm.protectedCall(handler, Lua.results(error), another -> "error in error handling")
                    .values()))
        .withStatus();
  }

  private static Object toText(Args args) {
    Object value = args.any(1);
    Object handler = args.vm().metamethod(value, "__tostring");
    if (handler != NIL) {
      return args.vm().callForValue(handler, value);
    }
    return value instanceof String ? value : args.meter().counted(Lua.describe(value));
  }

  private static Object toNumber(Args args) {
    int base = args.integer(2, 10);
    if (base == 10) {
      Double number = Lua.asNumber(args.any(1));
      return number == null ? NIL : number;
    }
    String text = args.string(1).strip();
    args.check(base >= 2 && base <= 36, 2, "base out of range");
    return text.length() > NumberText.MAX_CHARS ? NIL : parseUnsigned(text, base);
  }

  /** Parses an integer like {@code strtoul}, which negates modulo 2^64 and saturates. */
  private static Object parseUnsigned(String text, int base) {
    boolean isNegative = text.startsWith("-");
    int start = isNegative || text.startsWith("+") ? 1 : 0;
    if (base == 16 && text.regionMatches(true, start, "0x", 0, 2)) {
      start += 2;
    }
    BigInteger value = BigInteger.ZERO;
    BigInteger modulus = BigInteger.ONE.shiftLeft(Long.SIZE);
    for (int i = start; i < text.length(); i++) {
      int digit = Character.digit(text.charAt(i), base);
      if (digit < 0) {
        return NIL;
      }
      if (value.bitLength() <= Long.SIZE) {
        value = value.multiply(BigInteger.valueOf(base)).add(BigInteger.valueOf(digit));
      }
    }
    if (start == text.length()) {
      return NIL;
    }
    return (isNegative && value.bitLength() <= Long.SIZE
            ? value.negate().mod(modulus)
            : value.min(modulus))
        .doubleValue();
  }

  private static Object select(Args args) {
    if (args.get(1) instanceof String selector && selector.startsWith("#")) {
      return args.count() - 1.0;
    }
    int index = args.integer(1);
    int first = index < 0 ? args.count() + index : Math.min(index, args.count());
    args.check(first >= 1, 1, "index out of range");
    return args.from(first + 1);
  }

  private static Object unpack(Args args) {
    LuaTable table = args.table(1);
    int first = args.integer(2, 1);
    long count = Math.max(0, (long) args.integer(3, table.length()) - first + 1);
    if (count + args.count() > Args.MAX_RESULTS) {
      throw new LuaError("too many results to unpack");
    }
    Object[] values = new Object[(int) count];
    Arrays.setAll(values, i -> table.get(first + i));
    return values;
  }

  private static Object rawSet(Args args) {
    args.table(1).put(args.any(2), args.any(3));
    return args.get(1);
  }

  private static Object getMetatable(Args args) {
    LuaTable metatable = args.vm().metatable(args.any(1));
    if (metatable == null) {
      return NIL;
    }
    Object substitute = metatable.get("__metatable");
    return substitute == NIL ? metatable : substitute;
  }

  private static Object setMetatable(Args args) {
    LuaTable table = args.table(1);
    args.check(
        args.count() >= 2 && (args.get(2) == NIL || args.get(2) instanceof LuaTable),
        2,
        "nil or table expected");
    if (args.vm().metamethod(table, "__metatable") != NIL) {
      throw new LuaError("cannot change a protected metatable");
    }
    table.setMetatable(args.get(2) instanceof LuaTable metatable ? metatable : null);
    return table;
  }

  /** Leaves the collection to the JVM, and only updates the estimate that {@code count} returns. */
  private static Object collectGarbage(Args args) {
    String option = args.string(1, "collect");
    return switch (option) {
      case "count" -> args.meter().estimatedBytes() / KILOBYTE;
      case "collect" -> {
        args.meter().work(args.meter().reachableBytes());
        yield 0.0;
      }
      case "step" -> true;
      case "stop", "restart", "setpause", "setstepmul" -> 0.0;
      default -> throw args.error(1, "invalid option '" + option + "'");
    };
  }

  private static Object next(Args args) {
    LuaTable table = args.table(1);
    Object key = table.nextKey(args.get(2));
    return key == NIL ? NIL : Lua.results(key, table.get(key));
  }

  private static Object nextItem(Args args) {
    int key = args.integer(2) + 1;
    Object value = args.table(1).get(key);
    return value == NIL ? Lua.results() : Lua.results((double) key, value);
  }
}
