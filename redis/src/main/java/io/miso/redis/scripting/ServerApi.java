package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.context.ServerContext;
import io.miso.redis.lua.Args;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The table {@code server}, which scripts also know as {@code redis}. */
final class ServerApi {

  private static final Logger LOG = LoggerFactory.getLogger(ServerApi.class);
  private static final List<String> LOG_LEVELS =
      List.of("LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
  private static final List<Level> LOG_TARGETS =
      List.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARN);
  private static final int MAX_LOG_CHARS = 1024;
  private static final int REPL_ALL = 3;
  private static final String WRONG_ARGUMENTS = "ERR wrong number or type of arguments";

  private final Supplier<ScriptRun> run;

  private ServerApi(Supplier<ScriptRun> run) {
    this.run = run;
  }

  /** Returns the part of the API that a library can also use while it loads. */
  static LuaTable common(Vm vm) {
    LuaTable api = vm.newTable();
    api.function("log", ServerApi::log);
    LOG_LEVELS.forEach(name -> api.put(name, (double) LOG_LEVELS.indexOf(name)));
    api.put("SERVER_NAME", "miso");
    api.put("REDIS_VERSION", ServerContext.REDIS_VERSION);
    api.put("REDIS_VERSION_NUM", (double) Arrays.stream(ServerContext.REDIS_VERSION.split("\\."))
        .mapToInt(Integer::parseInt)
        .reduce(0, (high, low) -> (high << Byte.SIZE) | low));
    return api;
  }

  static LuaTable create(Vm vm, Supplier<ScriptRun> run) {
    ServerApi server = new ServerApi(run);
    LuaTable api = common(vm);
    api.function("call", args -> server.call(args, true));
    api.function("pcall", args -> server.call(args, false));
    api.function("setresp", server::setProtocol);
    api.function("acl_check_cmd", server::isAllowed);
    api.function("error_reply", ServerApi::errorReply);
    api.function("status_reply", ServerApi::statusReply);
    api.function("sha1hex", ServerApi::sha1);
    api.function("set_repl", ServerApi::setReplication);
    api.put("REPL_NONE", 0.0);
    api.put("REPL_AOF", 1.0);
    api.put("REPL_SLAVE", 2.0);
    api.put("REPL_REPLICA", 2.0);
    api.put("REPL_ALL", (double) REPL_ALL);
    return api;
  }

  /** Returns the error that raises an error reply with the code {@code ERR}. */
  static LuaError error(Args args, String message) {
    return LuaError.of(LuaReplies.tagged(args.meter(), "err", "ERR " + message));
  }

  private Object call(Args args, boolean raises) {
    String fault = faultOfCommand(args);
    Reply reply = fault == null
        ? run.get().invoke(command(args), args.meter())
        : new Reply.Failure("ERR " + fault);
    Object value = ReplyValues.of(reply, run.get().protocol, args.meter());
    if (raises && reply instanceof Reply.Failure) {
      throw LuaError.of(value);
    }
    return value;
  }

  private static @Nullable String faultOfCommand(Args args) {
    for (int i = 1; i <= args.count(); i++) {
      if (!(args.get(i) instanceof String || args.get(i) instanceof Double)) {
        return "Command arguments must be strings or integers";
      }
    }
    return args.count() == 0 ? "Please specify at least one argument for this call" : null;
  }

  private static byte[][] command(Args args) {
    byte[][] command = new byte[args.count()][];
    for (int i = 0; i < command.length; i++) {
      String text =
          args.get(i + 1) instanceof Double number ? Numbers.format(number) : args.string(i + 1);
      command[i] = Lua.bytes(args.meter().counted(text));
    }
    return command;
  }

  private Object setProtocol(Args args) {
    if (args.count() != 1) {
      throw error(args, "server.setresp() requires one argument.");
    }
    int protocol = integerOrZero(args.get(1));
    if (protocol != 2 && protocol != 3) {
      throw error(args, "RESP version must be 2 or 3.");
    }
    run.get().protocol = protocol;
    return Lua.results();
  }

  private boolean isAllowed(Args args) {
    String fault = faultOfCommand(args);
    Call call = run.get().call;
    Command command = fault == null ? call.find(command(args)) : null;
    if (command == null) {
      throw error(args, fault == null ? "Invalid command passed to server.acl_check_cmd()" : fault);
    }
    return call.isAllowed(command);
  }

  private static LuaTable errorReply(Args args) {
    String text = WRONG_ARGUMENTS;
    if (args.count() == 1 && args.get(1) instanceof String given) {
      String message = given.startsWith("-") ? given.substring(1) : given;
      int end = message.length();
      while (end > 0 && (message.charAt(end - 1) == '\r' || message.charAt(end - 1) == '\n')) {
        end--;
      }
      text = (message.contains(" ") ? "" : "ERR ") + message.substring(0, end);
    }
    return LuaReplies.tagged(args.meter(), "err", args.meter().counted(text));
  }

  private static LuaTable statusReply(Args args) {
    return args.count() == 1 && args.get(1) instanceof String text
        ? LuaReplies.tagged(args.meter(), "ok", text)
        : LuaReplies.tagged(args.meter(), "err", WRONG_ARGUMENTS);
  }

  private static String sha1(Args args) {
    if (args.count() != 1) {
      throw error(args, "wrong number of arguments");
    }
    String text = Objects.requireNonNullElse(Lua.asString(args.get(1)), "");
    args.meter().work(text.length());
    return args.meter().counted(Script.sha1(Lua.bytes(text)));
  }

  /** Checks the flags, and ignores them: replicas converge only if every write reaches them. */
  private static Object setReplication(Args args) {
    if (args.count() != 1) {
      throw error(args, "server.set_repl() requires one argument.");
    } else if ((integerOrZero(args.get(1)) & ~REPL_ALL) != 0) {
      throw error(
          args, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    return Lua.results();
  }

  private static Object log(Args args) {
    if (args.count() < 2) {
      throw error(args, "server.log() requires two arguments or more.");
    } else if (Lua.asNumber(args.get(1)) == null) {
      throw error(args, "First argument must be a number (log level).");
    }
    int level = args.integer(1);
    if (level < 0 || level >= LOG_LEVELS.size()) {
      throw error(args, "Invalid log level.");
    }
    LOG.atLevel(LOG_TARGETS.get(level)).log(() -> "a script logged: " + logLine(args));
    return Lua.results();
  }

  /** Joins the words of a message. Control characters become spaces, so a script cannot forge log lines. */
  private static String logLine(Args args) {
    StringBuilder line = new StringBuilder();
    for (int i = 2; i <= args.count() && line.length() < MAX_LOG_CHARS; i++) {
      String word = Objects.requireNonNullElse(Lua.asString(args.get(i)), "");
      line.append(word, 0, Math.min(word.length(), MAX_LOG_CHARS - line.length()))
          .append(' ');
    }
    return new String(Lua.bytes(line.toString()), StandardCharsets.UTF_8)
        .replaceAll("\\p{Cntrl}", " ")
        .strip();
  }

  private static int integerOrZero(Object value) {
    Double number = Lua.asNumber(value);
    return number == null ? 0 : number.intValue();
  }
}
