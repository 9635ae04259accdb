package io.miso.redis.scripting;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.command.Call;
import io.miso.redis.command.TimeLimit;
import io.miso.redis.lua.Args;
import io.miso.redis.lua.Builtin;
import io.miso.redis.lua.Closure;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import io.miso.redis.lua.library.Libraries;
import io.miso.redis.lua.library.Rand48;
import io.miso.redis.resp.Reply;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A Lua state with the libraries and the server API, all read-only. It is built once, and runs one script at a time. */
final class Sandbox {

  private static final Object[] NO_ARGUMENTS = {};

  final Vm vm;
  private final ScriptLimits limits;
  private final Runnable resetSettings;

  /** The first random state of each command that has not committed, by the identity of its arguments. A repeated run gets the same numbers. */
  private final Map<byte[][], Long> seeds = new WeakHashMap<>();

  private @Nullable ScriptRun run;
  private @Nullable Rand48 random;

  private Sandbox(ScriptLimits limits) {
    this.limits = limits;
    vm = new Vm(limits.nanoTime(), limits.memoryBytes());
    resetSettings = Libraries.install(vm, this::random);
    LuaTable globals = vm.globals();
    globals.function("pcall", Sandbox::protectedCall);
    globals.put("server", ServerApi.create(vm, this::run));
    globals.put("redis", globals.get("server"));
    protect(globals);
    vm.stringMetatable().freeze();
  }

  static Sandbox forFunctions(ScriptLimits limits) {
    return new Sandbox(limits);
  }

  static Sandbox forScripts(ScriptLimits limits) {
    Sandbox sandbox = new Sandbox(limits);
    LuaTable api = (LuaTable) sandbox.vm.globals().get("server");
    api.define("replicate_commands", new Builtin(args -> true));
    api.define("breakpoint", new Builtin(args -> false));
    api.define("debug", new Builtin(args -> Lua.results()));
    return sandbox;
  }

  /** Makes a table read-only, and makes reading a missing name an error. */
  void protect(LuaTable table) {
    LuaTable metatable = vm.newTable();
    metatable.function("__index", args -> {
      throw new LuaError(
          "Script attempted to access nonexistent global variable '" + args.string(2) + "'");
    });
    table.setMetatable(metatable);
    table.freeze();
  }

  /** Executes Valkey's {@code pcall}, which turns an error reply into its text. */
  private static Object protectedCall(Args args) {
    return args.vm()
        .protectedCall(
            args.any(1),
            args.from(2),
            error -> Objects.requireNonNullElse(LuaReplies.errorText(error), error))
        .withStatus();
  }

  /** Runs a script, which finds its arguments in the globals {@code KEYS} and {@code ARGV}. Unlike a library, it leaves no state behind. */
  Reply evaluate(ScriptRun started, Script script) {
    return execute(started, () -> {
      vm.globals().define("KEYS", started.keys(vm));
      vm.globals().define("ARGV", started.arguments(vm));
      try {
        return call(script.sha(), new Closure(script.code(), vm.globals()), NO_ARGUMENTS);
      } finally {
        vm.globals().define("KEYS", NIL);
        vm.globals().define("ARGV", NIL);
        resetSettings.run();
      }
    });
  }

  /** Runs a library's function, which gets its keys and arguments as parameters. */
  Reply invoke(ScriptRun started, Library.Export function) {
    return execute(
        started,
        () -> call(
            function.name(),
            function.callback(),
            Lua.results(started.keys(vm), started.arguments(vm))));
  }

  private Reply execute(ScriptRun started, Supplier<Reply> body) {
    run = started;
    vm.meter().setMaxBytes(limits.runBytes());
    vm.meter()
        .start(
            ScriptLimits.RUN_TIME, TimeLimit.of(started.call, limits.nanoTime()).startNanos());
    try {
      return vm.meter().observed(started.watchdog::check, body);
    } finally {
      run = null;
      random = null;
      vm.meter().setMaxBytes(limits.memoryBytes());
      vm.reset();
    }
  }

  private Reply call(String name, Object function, Object[] arguments) {
    Vm.Outcome outcome = vm.protectedCall(function, arguments, error -> describe(error, name));
    Object result = Lua.first(outcome.values());
    if (!outcome.succeeded()) {
      return new Reply.Failure((String) result);
    }
    vm.hold(result);
    return LuaReplies.toReply(result, vm.meter(), run());
  }

  private String describe(Object error, String name) {
    String position = vm.position();
    return errorReply(error)
        + (position == null ? "" : " script: " + name + ", on @" + position + ".");
  }

  /** Returns the text of the reply for an error that no Lua code has caught. */
  static String errorReply(Object error) {
    String text = LuaReplies.errorText(error);
    if (text != null) {
      return text;
    }
    return error instanceof LuaTable ? "ERR unknown error" : "ERR " + Lua.describe(error);
  }

  private ScriptRun run() {
    return Objects.requireNonNull(run, "no script is running");
  }

  private Rand48 random() {
    if (random == null) {
      Call call = run().call;
      random = new Rand48(seeds.computeIfAbsent(
          call.args(), absent -> ThreadLocalRandom.current().nextLong()));
      call.afterCommit(() -> seeds.remove(call.args()));
    }
    return random;
  }
}
