package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.BusyScript;
import io.miso.redis.context.ServerContext;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.Meter;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code EVAL}, its variants, and {@code SCRIPT}. */
public final class ScriptCommands {

  static final KeySpec KEYS = KeySpec.NONE.andCountedAt(2);
  static final String MERGE =
      "Atomic on this node. Peers receive its effects together, and merge each by the rule of the command that made it.";

  private static final String LOCAL_CACHE = "Each node has its own script cache.";
  private static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";

  private ScriptCommands() {}

  /** Adds the commands for scripts and functions. */
  public static void register(ServerContext context) {
    Tenants tenants = new Tenants(ScriptLimits.standard(() -> context.node().clientMemory()));
    context.info().add("memory", "number_of_cached_scripts", tenants::cachedScripts);
    context.addMovableState(tenants);
    CommandTable.Group group = context.table().group("scripting");
    Command.Handler eval = tenants.handler((call, tenant) -> run(context, call, tenant, false));
    Command.Handler evalSha = tenants.handler((call, tenant) -> run(context, call, tenant, true));
    group.add(
        "eval", -3, KEYS, eval, "Runs a Lua script.", MERGE, Flag.NOSCRIPT, Flag.MAY_REPLICATE);
    group.add(
        "evalsha",
        -3,
        KEYS,
        evalSha,
        "Runs a cached script, named by its SHA-1 digest.",
        MERGE,
        Flag.NOSCRIPT,
        Flag.MAY_REPLICATE);
    group.read("eval_ro", -3, KEYS, eval, "Runs a Lua script that cannot write.", Flag.NOSCRIPT);
    group.read(
        "evalsha_ro", -3, KEYS, evalSha, "Runs a cached script that cannot write.", Flag.NOSCRIPT);
    addLocal(
        group,
        "script|load",
        3,
        tenants.handler(
            (call, tenant) -> Reply.text(load(call.arg(2), tenant, true).sha())),
        "Compiles and caches a script, and returns its SHA-1 digest.");
    addLocal(
        group,
        "script|exists",
        -3,
        tenants.handler(ScriptCommands::exists),
        "Returns for each digest whether its script is cached.");
    addLocal(
        group,
        "script|show",
        3,
        tenants.handler((call, tenant) -> Reply.text(cached(call, 2, tenant).source())),
        "Returns the source of a cached script.");
    addLocal(
        group,
        "script|flush",
        -2,
        tenants.handler(ScriptCommands::flush),
        "Empties the script cache of the client's function.");
    addKill(context, group, false);
    FunctionCommands.register(context, group, tenants);
  }

  private static void addLocal(
      CommandTable.Group group, String name, int arity, Command.Handler handler, String summary) {
    group.add(name, arity, KeySpec.NONE, handler, summary, LOCAL_CACHE, Flag.NOSCRIPT);
  }

  static void addKill(ServerContext context, CommandTable.Group group, boolean ofFunction) {
    group.add(
        ofFunction ? "function|kill" : "script|kill",
        2,
        KeySpec.NONE,
        call -> kill(context.busyScript(), ofFunction),
        "Stops the " + (ofFunction ? "FCALL" : "EVAL")
            + " that has exceeded busy-reply-threshold, and discards its changes.",
        "Concerns only this node.",
        Flag.NOSCRIPT);
  }

  private static Reply kill(@Nullable BusyScript script, boolean ofFunction) {
    if (script == null) {
      throw new RedisException("NOTBUSY No scripts in execution right now.");
    }
    if (script.isFunction() != ofFunction) {
      throw new RedisException(script.busyError());
    }
    script.kill();
    return Reply.OK;
  }

  /** Returns true if nothing, {@code SYNC} or {@code ASYNC} follows the subcommand. */
  static boolean hasValidFlushMode(Call call) {
    return call.size() == 2
        || (call.size() == 3 && Set.of("sync", "async").contains(call.option(2)));
  }

  private static Reply run(ServerContext context, Call call, Tenant tenant, boolean isDigest) {
    int keyCount = ScriptRun.keyCount(call, call.integer(2));
    Script script = isDigest ? cached(call, 1, tenant) : load(call.arg(1), tenant, false);
    return tenant
        .sandbox()
        .evaluate(new ScriptRun(context, call, keyCount, script.isReadOnly(call)), script);
  }

  private static Script cached(Call call, int index, Tenant tenant) {
    Script script = tenant.scripts.get(call.option(index));
    if (script == null) {
      throw new RedisException(NO_SCRIPT);
    }
    return script;
  }

  /** Caches a script at once, and not after the commit: a later command of the transaction may need it, and a repeated run changes nothing. */
  static Script load(byte[] source, Tenant tenant, boolean isExplicit) {
    String sha = Script.sha1(source);
    Script script = tenant.scripts.get(sha);
    if (script == null) {
      Meter meter = tenant.sandbox().vm.meter();
      meter.start(ScriptLimits.RUN_TIME);
      meter.allocateString(source.length);
      script = Script.compile(sha, Lua.string(source), meter);
    }
    tenant.scripts.put(script, isExplicit);
    return script;
  }

  private static Reply exists(Call call, Tenant tenant) {
    return new Reply.Array(IntStream.range(2, call.size())
        .mapToObj(i -> Reply.of(tenant.scripts.get(call.option(i)) != null))
        .toList());
  }

  private static Reply flush(Call call, Tenant tenant) {
    if (!hasValidFlushMode(call)) {
      throw new RedisException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    call.afterCommit(tenant.scripts.flushLater());
    return Reply.OK;
  }
}
