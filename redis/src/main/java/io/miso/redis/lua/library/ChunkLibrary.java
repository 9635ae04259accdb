package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Closure;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaFunction;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import io.miso.redis.lua.compiler.Compiler;

/** The basic functions that compile source and change the environments of functions. */
final class ChunkLibrary {

  private static final int MAX_NAME_CHARS = 79;
  private static final int MAX_QUOTED_CHARS = 63;

  private ChunkLibrary() {}

  static void install(LuaTable globals) {
    globals.function(
        "loadstring", args -> compile(args.vm(), args.string(1), args.string(2, args.string(1))));
    globals.function("load", ChunkLibrary::load);
    globals.function(
        "getfenv",
        args -> target(args, args.get(1) == NIL) instanceof Closure closure
            ? closure.environment()
            : globals);
    globals.function("setfenv", ChunkLibrary::setEnvironment);
  }

  private static Object compile(Vm vm, String source, String name) {
    try {
      return new Closure(Compiler.compile(source, shownName(name), vm.meter()), vm.globals());
    } catch (LuaError e) {
      return Lua.results(NIL, vm.meter().counted(e.text()));
    }
  }

  private static String shownName(String name) {
    if (name.startsWith("=") || name.startsWith("@")) {
      return name.substring(1, Math.min(name.length(), 1 + MAX_NAME_CHARS));
    }
    String start = name.substring(0, Math.min(name.length(), MAX_QUOTED_CHARS))
        .lines()
        .findFirst()
        .orElse("");
    return "[string \"" + start + (start.length() < name.length() ? "..." : "") + "\"]";
  }

  private static Object load(Args args) {
    LuaFunction reader = args.function(1);
    Buffer source = new Buffer(args.meter());
    args.vm().hold(source);
    while (true) {
      Vm.Outcome read = args.vm().protectedCall(reader, Lua.results(), error -> error);
      Object piece = Lua.first(read.values());
      String text = piece == NIL ? "" : Lua.asString(piece);
      if (!read.succeeded() || text == null) {
        return Lua.results(NIL, read.succeeded() ? "reader function must return a string" : piece);
      } else if (text.isEmpty()) {
        return compile(args.vm(), source.build(), args.string(2, "=(load)"));
      }
      source.add(text);
    }
  }

  private static Object setEnvironment(Args args) {
    LuaTable environment = args.table(2);
    if (target(args, false) instanceof Closure closure) {
      closure.setEnvironment(environment);
      return closure;
    }
    throw new LuaError("'setfenv' cannot change environment of given object");
  }

  /** Returns the function that the first argument is, or names by its level. */
  private static Object target(Args args, boolean isCaller) {
    if (args.get(1) instanceof LuaFunction function) {
      return function;
    }
    int level = isCaller ? 1 : args.integer(1);
    args.check(level >= 0, 1, "level must be non-negative");
    Object function = args.vm().functionAt(level);
    args.check(function != NIL, 1, "invalid level");
    return function;
  }
}
