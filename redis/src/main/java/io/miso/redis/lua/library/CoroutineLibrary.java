package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Builtin;
import io.miso.redis.lua.Closure;
import io.miso.redis.lua.Coroutine;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import java.util.Locale;

/** The library {@code coroutine}. */
final class CoroutineLibrary {

  private CoroutineLibrary() {}

  static void install(LuaTable library) {
    library.function("create", CoroutineLibrary::create);
    library.function(
        "resume", args -> args.vm().resume(coroutine(args), args.from(2)).withStatus());
    library.function("running", args -> args.vm().running());
    library.function("status", args -> coroutine(args).status().name().toLowerCase(Locale.ROOT));
    library.function("wrap", CoroutineLibrary::wrap);
    library.function("yield", args -> {
      args.vm().suspend();
      return NIL;
    });
  }

  private static Coroutine create(Args args) {
    if (args.get(1) instanceof Closure body) {
      return new Coroutine(args.vm(), body);
    }
    throw args.error(1, "Lua function expected");
  }

  private static Coroutine coroutine(Args args) {
    if (args.get(1) instanceof Coroutine coroutine) {
      return coroutine;
    }
    throw args.error(1, "coroutine expected");
  }

  private static Builtin wrap(Args args) {
    Coroutine coroutine = create(args);
    return new Builtin(call -> resumeOrRaise(call, coroutine), coroutine);
  }

  private static Object resumeOrRaise(Args args, Coroutine coroutine) {
    Vm.Outcome outcome = args.vm().resume(coroutine, args.from(1));
    if (outcome.succeeded()) {
      return outcome.values();
    }
    Object error = Lua.first(outcome.values());
    throw error instanceof String text ? new LuaError(text) : LuaError.of(error);
  }
}
