package io.miso.redis.server;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The subcommands of {@code CLIENT}. A client sees only the clients of its own function. */
final class ClientCommands {

  private static final String THIS_NODE = "Covers only the connections to this node.";
  private static final Reply UNBLOCKED =
      new Reply.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK");

  private ClientCommands() {}

  static void register(CommandTable table) {
    CommandTable.Group group = table.group("connection");
    own(group, "id", 2, call -> Reply.of(call.client().id()), "Returns the connection's id.");
    own(group, "getname", 2, ClientCommands::getName, "Returns the connection's name.");
    own(group, "setname", 3, ClientCommands::setName, "Names the connection.");
    own(
        group,
        "setinfo",
        4,
        ClientCommands::setInfo,
        "Records the name or version of the client library.");
    own(
        group,
        "info",
        2,
        call -> ClientListing.of(Invocation.of(call), List.of(session(call))),
        "Describes the connection.");
    own(
        group,
        "reply",
        3,
        ClientCommands::reply,
        "Turns replies on or off, or skips the next one.");
    own(
        group,
        "no-evict",
        3,
        call -> toggle(call, isOn -> session(call).details.isNoEvict = isOn),
        "Sets a flag for CLIENT LIST. The limits on buffers still apply.");
    own(
        group,
        "no-touch",
        3,
        call -> toggle(call, isOn -> session(call).details.isNoTouch = isOn),
        "Sets a flag for CLIENT LIST. Reads still keep keys in memory.");
    others(
        group,
        "list",
        -2,
        ClientCommands::list,
        "Describes the connections of the caller's function.");
    others(group, "kill", -3, ClientCommands::kill, "Closes connections of the caller's function.");
    others(
        group,
        "unblock",
        -3,
        ClientCommands::unblock,
        "Ends a connection's wait for a key with a timeout or an error.");
    ConnectionCommands.add(group, "client|help", 2, call -> help(table), "Lists the subcommands.");
  }

  private static void own(
      CommandTable.Group group, String name, int arity, Command.Handler handler, String summary) {
    ConnectionCommands.add(group, "client|" + name, arity, handler, summary, Flag.NOSCRIPT);
  }

  private static void others(
      CommandTable.Group group, String name, int arity, Command.Handler handler, String summary) {
    group.add("client|" + name, arity, KeySpec.NONE, handler, summary, THIS_NODE, Flag.NOSCRIPT);
  }

  private static Session session(Call call) {
    return Invocation.of(call).session();
  }

  private static Stream<Session> visible(Call call) {
    return Invocation.of(call).server().sessionsVisibleTo(session(call)).stream();
  }

  private static Reply getName(Call call) {
    return call.client().name().isEmpty()
        ? Reply.NULL
        : Reply.text(call.client().name());
  }

  private static Reply setName(Call call) {
    String name = ConnectionCommands.clientName(call, 2);
    call.afterCommit(() -> session(call).details.name = name);
    return Reply.OK;
  }

  private static Reply setInfo(Call call) {
    ClientDetails details = session(call).details;
    Consumer<String> setter = switch (call.option(2)) {
      case "lib-name" -> text -> details.libraryName = text;
      case "lib-ver" -> text -> details.libraryVersion = text;
      default -> throw new RedisException("ERR Unrecognized option '" + call.text(2) + "'");
    };
    String value = ConnectionCommands.label(call, 3, call.text(2));
    call.afterCommit(() -> setter.accept(value));
    return Reply.OK;
  }

  private static Reply reply(Call call) {
    Session session = session(call);
    Session.ReplyMode mode = switch (call.option(2)) {
      case "on" -> Session.ReplyMode.ON;
      case "off" -> Session.ReplyMode.OFF;
      case "skip" ->
        session.replyMode == Session.ReplyMode.OFF
            ? Session.ReplyMode.OFF
            : Session.ReplyMode.SKIP_NEXT;
      default -> throw RedisException.syntax();
    };
    call.afterCommit(() -> session.replyMode = mode);
    return Reply.OK;
  }

  private static Reply toggle(Call call, Consumer<Boolean> setter) {
    String value = call.option(2);
    if (!value.equals("on") && !value.equals("off")) {
      throw RedisException.syntax();
    }
    call.afterCommit(() -> setter.accept(value.equals("on")));
    return Reply.OK;
  }

  private static Reply list(Call call) {
    return ClientListing.of(
        Invocation.of(call), visible(call).filter(ClientFilters.ofList(call)).toList());
  }

  private static Reply kill(Call call) {
    boolean isOldForm = call.size() == 3;
    Predicate<Session> filter = isOldForm
        ? each -> each.address().equals(call.text(2))
        : ClientFilters.ofKill(Invocation.of(call));
    List<Session> victims = visible(call).filter(filter).toList();
    if (isOldForm && victims.isEmpty()) {
      throw new RedisException("ERR No such client");
    }
    call.afterCommit(() -> victims.forEach(victim -> {
      if (victim.id() == call.client().id()) {
        victim.closeAfterReply();
      } else {
        victim.connection.abort();
      }
    }));
    return isOldForm ? Reply.OK : Reply.of(victims.size());
  }

  private static Reply unblock(Call call) {
    if (call.size() > 4) {
      throw new RedisException("ERR unknown subcommand or wrong number of arguments for '"
          + call.text(1) + "'. Try CLIENT HELP.");
    }
    String reason = call.size() == 4 ? call.option(3) : "timeout";
    if (!reason.equals("timeout") && !reason.equals("error")) {
      throw new RedisException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }
    long id = call.integer(2);
    Optional<Execution> blocked = visible(call)
        .filter(each -> each.id() == id)
        .findAny()
        .map(each -> each.running)
        .filter(Execution::waitsForKeys);
    blocked.ifPresent(execution ->
        call.afterCommit(() -> execution.unblock(reason.equals("error") ? UNBLOCKED : null)));
    return Reply.of(blocked.isPresent());
  }

  private static Reply help(CommandTable table) {
    List<Reply> lines = new ArrayList<>();
    lines.add(new Reply.Status("CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
    for (Command command : table.all()) {
      if (command.name().startsWith("client|")) {
        lines.add(new Reply.Status(
            command.name().substring("client|".length()).toUpperCase(Locale.ROOT)));
        lines.add(new Reply.Status("    " + command.summary()));
      }
    }
    return new Reply.Array(lines);
  }
}
