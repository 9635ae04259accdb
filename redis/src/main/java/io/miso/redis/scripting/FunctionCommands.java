package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.BusyScript;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.lua.Lua;
import io.miso.redis.rdb.LibraryDump;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code FCALL} and {@code FUNCTION}. */
final class FunctionCommands {

  private static final String LOAD_MERGE =
      "Libraries are replicated. Of concurrent versions of a library, the latest wins.";
  private static final String DELETE_MERGE =
      "Deletes the versions that this node has seen. A concurrent load survives.";

  private FunctionCommands() {}

  static void register(ServerContext context, CommandTable.Group group, Tenants tenants) {
    Command.Handler call = tenants.handler((request, tenant) -> call(context, request, tenant));
    group.add(
        "fcall",
        -3,
        ScriptCommands.KEYS,
        call,
        "Calls a function of a library.",
        ScriptCommands.MERGE,
        Flag.NOSCRIPT,
        Flag.MAY_REPLICATE);
    group.read(
        "fcall_ro",
        -3,
        ScriptCommands.KEYS,
        call,
        "Calls a function that has the flag no-writes.",
        Flag.NOSCRIPT);
    group.write(
        "function|load",
        -3,
        KeySpec.NONE,
        tenants.handler(FunctionCommands::load),
        "Adds or replaces a library.",
        LOAD_MERGE,
        Flag.DENYOOM,
        Flag.NOSCRIPT);
    group.write(
        "function|restore",
        -3,
        KeySpec.NONE,
        tenants.handler(FunctionCommands::restore),
        "Adds the libraries of a dump from MISO, Redis or Valkey.",
        LOAD_MERGE,
        Flag.DENYOOM,
        Flag.NOSCRIPT);
    group.write(
        "function|delete",
        3,
        KeySpec.NONE,
        FunctionCommands::delete,
        "Deletes a library.",
        DELETE_MERGE,
        Flag.NOSCRIPT);
    group.write(
        "function|flush",
        -2,
        KeySpec.NONE,
        FunctionCommands::flush,
        "Deletes all libraries of the client's function.",
        DELETE_MERGE,
        Flag.NOSCRIPT);
    addRead(
        group,
        "list",
        -2,
        tenants.handler(FunctionCommands::list),
        "Returns the libraries with their functions.");
    addRead(
        group,
        "stats",
        2,
        tenants.handler((request, tenant) -> statistics(request, tenant, context.busyScript())),
        "Returns the numbers of libraries and functions, and the script that has exceeded busy-reply-threshold.");
    addRead(
        group,
        "dump",
        2,
        tenants.handler(FunctionCommands::dump),
        "Returns all libraries in the format of FUNCTION RESTORE.");
    ScriptCommands.addKill(context, group, true);
  }

  private static void addRead(
      CommandTable.Group group, String name, int arity, Command.Handler handler, String summary) {
    group.add(
        "function|" + name,
        arity,
        KeySpec.NONE,
        handler,
        summary,
        CommandTable.READS_LOCALLY,
        Flag.NOSCRIPT);
  }

  private static Reply call(ServerContext context, Call call, Tenant tenant) {
    Library.Export function = tenant.libraries.find(call, call.option(1));
    if (function == null) {
      throw new RedisException("ERR Function not found");
    }
    int keyCount = ScriptRun.keyCount(
        call, call.integer(2, Long.MIN_VALUE, Long.MAX_VALUE, "ERR Bad number of keys provided"));
    return tenant.libraries.invoke(
        new ScriptRun(context, call, keyCount, ScriptFlag.isReadOnly(function.flags(), call)),
        function);
  }

  private static Reply load(Call call, Tenant tenant) {
    int last = call.size() - 1;
    for (int i = 2; i < last; i++) {
      if (!call.option(i).equals("replace")) {
        throw new RedisException("ERR Unknown option given: " + call.text(i));
      }
    }
    RestorePolicy policy = last > 2 ? RestorePolicy.REPLACE : RestorePolicy.APPEND;
    return Reply.text(
        tenant.libraries.add(call, List.of(call.text(last)), policy).get(0));
  }

  private static Reply restore(Call call, Tenant tenant) {
    requireAtMost(call, 4);
    RestorePolicy policy = switch (call.size() == 3 ? "append" : call.option(3)) {
      case "append" -> RestorePolicy.APPEND;
      case "replace" -> RestorePolicy.REPLACE;
      case "flush" -> RestorePolicy.FLUSH;
      default ->
        throw new RedisException(
            "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    };
    tenant.libraries.add(call, LibraryDump.read(call.arg(2)), policy);
    return Reply.OK;
  }

  private static Reply dump(Call call, Tenant tenant) {
    return Reply.bulk(LibraryDump.write(
        tenant.libraries.all(call).stream().map(Library::source).toList()));
  }

  private static Reply delete(Call call) {
    if (!FunctionLibraries.delete(call, call.arg(2))) {
      throw new RedisException("ERR Library not found");
    }
    return Reply.OK;
  }

  private static Reply flush(Call call) {
    requireAtMost(call, 3);
    if (!ScriptCommands.hasValidFlushMode(call)) {
      throw new RedisException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    FunctionLibraries.flush(call);
    return Reply.OK;
  }

  private static void requireAtMost(Call call, int arguments) {
    if (call.size() > arguments) {
      throw new RedisException("ERR unknown subcommand or wrong number of arguments for '"
          + call.text(1) + "'. Try FUNCTION HELP.");
    }
  }

  private static Reply list(Call call, Tenant tenant) {
    boolean withCode = false;
    Glob pattern = null;
    for (int i = 2; i < call.size(); i++) {
      if (!withCode && call.option(i).equals("withcode")) {
        withCode = true;
      } else if (pattern != null || !call.option(i).equals("libraryname")) {
        throw new RedisException("ERR Unknown argument " + call.text(i));
      } else if (i + 1 == call.size()) {
        throw new RedisException("ERR library name argument was not given");
      } else {
        pattern = Glob.ignoringCase(call.arg(++i));
      }
    }
    List<Reply> libraries = new ArrayList<>();
    for (Library library : tenant.libraries.all(call)) {
      if (pattern == null || pattern.matches(Lua.bytes(library.name()))) {
        libraries.add(describe(library, withCode));
      }
    }
    return new Reply.Array(libraries);
  }

  private static Reply describe(Library library, boolean withCode) {
    ReplyMap fields = new ReplyMap()
        .put("library_name", library.name())
        .put("engine", "LUA")
        .put(
            "functions",
            new Reply.Array(
                library.functions().stream().map(FunctionCommands::describe).toList()));
    return (withCode ? fields.put("library_code", library.source()) : fields).reply();
  }

  private static Reply describe(Library.Export function) {
    return new ReplyMap()
        .put("name", function.name())
        .put(
            "description",
            function.description() == null ? Reply.NULL : Reply.text(function.description()))
        .put(
            "flags",
            new Reply.Members(function.flags().stream()
                .map(flag -> new Reply.Status(flag.text()))
                .toList()))
        .reply();
  }

  private static Reply describeRunning(BusyScript script) {
    return new ReplyMap()
        .put("name", Reply.bulk(script.call().arg(1)))
        .put(
            "command",
            new Reply.Array(Arrays.stream(script.call().args()).map(Reply::bulk).toList()))
        .put("duration_ms", script.elapsedMs())
        .reply();
  }

  private static Reply statistics(Call call, Tenant tenant, @Nullable BusyScript script) {
    if (script != null && !script.isFunction()) {
      throw new RedisException(script.busyError());
    }
    Collection<Library> libraries =
        script == null ? tenant.libraries.all(call) : tenant.libraries.loaded();
    Reply counts = new ReplyMap()
        .put("libraries_count", libraries.size())
        .put(
            "functions_count",
            libraries.stream().mapToLong(library -> library.functions().size()).sum())
        .reply();
    return new ReplyMap()
        .put("running_script", script == null ? Reply.NULL : describeRunning(script))
        .put("engines", new ReplyMap().put("LUA", counts).reply())
        .reply();
  }
}
