package io.miso.redis.server;

import io.miso.node.security.RejectionLog;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import io.miso.redis.context.BusyScript;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks each request, and then rejects, queues or executes it. */
final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private static final Reply QUEUED = new Reply.Status("QUEUED");
  private static final Set<String> NEVER_QUEUED = Set.of("exec", "discard", "quit", "reset");
  private static final Set<String> AFFECT_OTHER_CLIENTS = Set.of(
      "publish",
      "spublish",
      "config|set",
      "client|kill",
      "client|unblock",
      "script|flush",
      "script|kill",
      "function|kill");

  /** These show what other clients do, or make the node write to its disk. */
  private static final Set<String> ADMINISTRATIVE = Set.of(
      "monitor",
      "client|list",
      "slowlog|get",
      "slowlog|len",
      "slowlog|reset",
      "latency|latest",
      "latency|history",
      "latency|histogram",
      "latency|reset",
      "config|rewrite",
      "save");

  private static final Set<String> DURING_SCRIPTS = Set.of(
      "auth",
      "hello",
      "multi",
      "discard",
      "unwatch",
      "quit",
      "reset",
      "script|kill",
      "function|kill",
      "function|stats");
  private static final Set<String> IN_SUBSCRIBED_MODE = Set.of(
      "subscribe",
      "ssubscribe",
      "psubscribe",
      "unsubscribe",
      "sunsubscribe",
      "punsubscribe",
      "ping",
      "quit",
      "reset");

  private final Server server;
  private final CommandIndex index;
  private final RejectionLog rejections =
      new RejectionLog(LOG, "closed a connection to the Redis port");

  Dispatcher(Server server) {
    this.server = server;
    this.index = new CommandIndex(server.context.table(), server.statistics);
  }

  CommandIndex index() {
    return index;
  }

  void dispatch(Session session, byte[][] args) {
    session.details.activeAt = server.seconds();
    CommandIndex.Entry entry = index.find(args);
    if (entry == null && isHttp(args)) {
      rejections.warn(
          "it sent an HTTP request, which may be a cross-protocol attack through a browser");
      session.connection.abort();
      return;
    }
    if (server.routing.diverts(session, entry == null ? null : entry.command(), args)) {
      return;
    }
    if (entry == null) {
      reject(session, null, index.unknown(args));
      return;
    }
    Command command = entry.command();
    session.details.lastCommand = command.name();
    String error = check(session, command, args);
    if (error != null) {
      reject(session, entry, error);
    } else if (session.queue == null || NEVER_QUEUED.contains(command.name())) {
      execute(session, new Execution(server, session, entry, args));
    } else if (session.queue.add(entry, args, server.context.settings().clientBufferBytes())) {
      session.reply(QUEUED);
    } else {
      reject(session, entry, "ERR the transaction is too large (setting miso.redis.client-buffer)");
    }
  }

  private void execute(Session session, Execution execution) {
    BusyScript script = server.context.busyScript();
    Command command = execution.command();
    if (script == null) {
      execution.run();
      server.blocking.serveReadyKeys();
    } else if (command.has(Flag.NO_AUTH)
        || (sharesFunction(session, script) && DURING_SCRIPTS.contains(command.name()))) {
      execution.run();
    } else {
      execution.postpone();
    }
  }

  private static boolean sharesFunction(Session session, BusyScript script) {
    return session.function().equals(script.call().client().function());
  }

  /**
   * Returns the error if a long script rules out a command, or null. Clients of other functions wait instead, because they cannot kill the script.
   * So does {@code WATCH}, because a pipelined transaction would otherwise run unguarded.
   */
  private @Nullable String checkBusy(Session session, Command command) {
    BusyScript script = server.context.busyScript();
    return script == null
            || !sharesFunction(session, script)
            || DURING_SCRIPTS.contains(command.name())
            || command.name().equals("watch")
        ? null
        : script.busyError();
  }

  private @Nullable String check(Session session, Command command, byte[][] args) {
    if (!command.accepts(args.length)) {
      return CommandIndex.arityError(command.name());
    }
    if (!session.isAuthenticated() && !command.has(Flag.NO_AUTH)) {
      return "NOAUTH Authentication required.";
    }
    if (session.queue != null && command.has(Flag.NO_MULTI)) {
      return "ERR Command not allowed inside a transaction";
    }
    if (session.isInSubscribedMode() && !IN_SUBSCRIBED_MODE.contains(command.name())) {
      return "ERR Can't execute '" + command.name()
          + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context";
    }
    String denial = checkPermission(session, command);
    denial = denial == null ? server.routing.refusal(session, command) : denial;
    return denial == null ? checkBusy(session, command) : denial;
  }

  /** Returns the error if a client's token does not allow a command, or null. */
  static @Nullable String checkPermission(Session session, Command command) {
    boolean isDenied = (!session.login().mayWrite() && needsWriteAccess(command))
        || (command.has(Flag.ADMIN) && !session.authorizeOperator());
    return isDenied
        ? "NOPERM User " + session.function() + " has no permissions to run the '" + command.name()
            + "' command"
        : null;
  }

  private static boolean needsWriteAccess(Command command) {
    return command.has(Flag.WRITE)
        || AFFECT_OTHER_CLIENTS.contains(command.name())
        || ADMINISTRATIVE.contains(command.name());
  }

  /** A web page can make a browser send commands in the body of an HTTP request, so such a request ends the connection before its body. */
  private static boolean isHttp(byte[][] args) {
    String name =
        args[0].length > "host:".length() ? "" : new String(args[0], StandardCharsets.ISO_8859_1);
    return name.equalsIgnoreCase("post") || name.equalsIgnoreCase("host:");
  }

  private void reject(Session session, CommandIndex.@Nullable Entry entry, String error) {
    String text = error;
    if (entry != null) {
      entry.counters().rejected().add(1);
      if (entry.command().name().equals("exec")) {
        session.endTransaction();
        text = "EXECABORT Transaction discarded because of: " + error.replaceFirst("^ERR ", "");
      }
    }
    if (session.queue != null) {
      session.queue.abort();
    }
    session.blockedMs = 0;
    server.statistics.countError(text);
    session.reply(new Reply.Failure(text));
  }
}
