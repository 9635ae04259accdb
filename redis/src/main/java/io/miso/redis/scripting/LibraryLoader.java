package io.miso.redis.scripting;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Closure;
import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import io.miso.redis.lua.compiler.Compiler;
import io.miso.redis.resp.RedisException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the source of libraries in a sandbox. While a library loads, it can only register functions and log. */
final class LibraryLoader {

  private static final int EXPORT_BYTES = 256;
  private static final String FAILED = "ERR Error registering functions: ";

  final Sandbox sandbox;
  private final Vm vm;

  /** The globals of all libraries. They are empty, and their metatable forwards to the globals of the current phase. */
  private final LuaTable environment;

  private final LuaTable forwarder;
  private final LuaTable loadGlobals;

  /** The functions of the library that is loading, by their keys. */
  private @Nullable Map<String, Library.Export> registered;

  LibraryLoader(ScriptLimits limits) {
    sandbox = Sandbox.forFunctions(limits);
    vm = sandbox.vm;
    LuaTable api = ServerApi.common(vm);
    api.function("register_function", this::register);
    sandbox.protect(api);
    loadGlobals = vm.newTable();
    loadGlobals.put("server", api);
    loadGlobals.put("redis", api);
    sandbox.protect(loadGlobals);
    forwarder = LuaReplies.tagged(vm.meter(), "__index", vm.globals());
    environment = vm.newTable();
    environment.setMetatable(forwarder);
    environment.freeze();
    vm.globals().define("_G", environment);
  }

  /** Loads a library, or throws a {@link RedisException}. */
  Library load(String name, String source, Duration timeLimit) {
    Map<String, Library.Export> functions = new LinkedHashMap<>();
    registered = functions;
    forwarder.define("__index", loadGlobals);
    vm.meter().start(timeLimit);
    try {
      run(Library.shebang(source).body());
    } catch (LimitExceededException e) {
      throw new RedisException(FAILED
          + (e.limit() == LimitExceededException.Limit.TIME
              ? "FUNCTION LOAD timeout"
              : e.getMessage()));
    } finally {
      registered = null;
      forwarder.define("__index", vm.globals());
      vm.reset();
    }
    if (functions.isEmpty()) {
      throw new RedisException("ERR No functions registered");
    }
    return new Library(name, source, List.copyOf(functions.values()));
  }

  private void run(String body) {
    Closure chunk;
    try {
      chunk = new Closure(Compiler.compile(body, "user_function", vm.meter()), environment);
    } catch (LuaError e) {
      throw new RedisException("ERR Error compiling function: " + e.text());
    }
    Vm.Outcome outcome = vm.protectedCall(chunk, Lua.results(), Sandbox::errorReply);
    if (!outcome.succeeded()) {
      throw new RedisException(FAILED + Lua.first(outcome.values()));
    }
  }

  private Object register(Args args) {
    if (registered == null) {
      throw ServerApi.error(
          args, "server.register_function can only be called on FUNCTION LOAD command");
    }
    Library.Export function = Registration.parse(args);
    args.meter().allocateForRun(EXPORT_BYTES + (long) function.name().length());
    if (registered.putIfAbsent(function.key(), function) != null) {
      throw ServerApi.error(args, "Function already exists in the library");
    }
    return Lua.results();
  }

  /** Returns the Lua values that the current load keeps alive. */
  Stream<Object> roots() {
    return registered == null
        ? Stream.empty()
        : new Library("", "", List.copyOf(registered.values())).roots();
  }
}
